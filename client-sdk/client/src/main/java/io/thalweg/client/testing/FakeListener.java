package io.thalweg.client.testing;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.listener.ListenerHealth.State;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.listen.HandlerWatchdog;
import io.thalweg.client.internal.runtime.listen.HealthSnapshot;
import io.thalweg.client.internal.runtime.listen.ListenerSettings;
import io.thalweg.client.internal.runtime.listen.QueueOutcomes;
import io.thalweg.client.internal.runtime.listen.QueueProcessor;
import io.thalweg.client.internal.runtime.listen.QueueTask;
import io.thalweg.client.internal.runtime.listen.RecordLock;
import io.thalweg.client.internal.runtime.observe.Interceptors;
import io.thalweg.client.internal.runtime.port.QueueAck.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The listener of a {@link FakeQueue}. It processes records as the real one does, but on the test's thread. */
final class FakeListener implements Listener {
    private final ListenerSettings<?, ?> settings;
    private final FakeQueue queue;
    private final ManualClock clock;
    private final HandlerWatchdog watchdog;
    private final QueueProcessor<?, ?> processor;
    private final Queue<QueueTask> ready = new ConcurrentLinkedQueue<>();
    private final Queue<QueueTask> resends = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong handled = new AtomicLong();
    private final AtomicLong deadLetters = new AtomicLong();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private State state = State.RUNNING;
    private Instant since;
    private @Nullable ThalwegException failure;

    FakeListener(ListenerSettings<?, ?> settings, FakeQueue queue, ManualClock clock) {
        this.settings = settings;
        this.queue = queue;
        this.clock = clock;
        this.since = clock.instant();
        this.watchdog = new HandlerWatchdog(settings, new Clocks(clock::millis, () -> clock.millis() * 1_000_000));
        this.processor = new QueueProcessor<>(
                settings,
                new Interceptors(List.of()),
                new Clocks(clock::millis, () -> 0),
                queue::rules,
                new Outcomes(),
                watchdog);
    }

    /** Makes output that was not acknowledged due again. */
    void resend() {
        for (QueueTask task = resends.poll(); task != null; task = resends.poll()) {
            ready.add(task);
        }
    }

    /** Processes one task. Returns false if there is none. */
    boolean step() {
        if (!isRunning()) {
            return false;
        }
        if (ready.isEmpty()) {
            List<RecordLock> locks = queue.receive(settings.topics(), settings.batchSize()).stream()
                    .map(record -> new RecordLock(record, 0))
                    .toList();
            inFlight.addAndGet(locks.size());
            ready.addAll(QueueTask.of(locks, settings.batchSize()));
        }
        QueueTask task = ready.poll();
        if (task != null) {
            processor.process(task);
        }
        return task != null;
    }

    private synchronized boolean isRunning() {
        return state == State.RUNNING;
    }

    @Override
    public synchronized ListenerHealth health() {
        ThalwegException problem = state == State.RUNNING || state == State.PAUSED ? missingTopic() : failure;
        State shown = state == State.RUNNING && problem != null ? State.WAITING_FOR_TOPIC : state;
        return new HealthSnapshot(
                shown,
                since,
                problem,
                Set.of(),
                inFlight.get(),
                resends.size(),
                handled.get(),
                deadLetters.get(),
                watchdog.stalled());
    }

    private @Nullable ThalwegException missingTopic() {
        return settings.topics().stream()
                .filter(queue::isMissing)
                .sorted()
                .findFirst()
                .map(topic -> ThalwegException.of(
                        ErrorReason.TOPIC_NOT_FOUND,
                        "group " + settings.group() + " waits for topic " + topic + ", which does not exist",
                        Map.of("topic", topic),
                        null))
                .orElse(null);
    }

    private synchronized boolean become(State next, @Nullable ThalwegException cause) {
        if (state == next || state == State.STOPPED || state == State.FAILED) {
            return false;
        }
        state = next;
        since = clock.instant();
        failure = cause;
        return true;
    }

    /** Returns the records that wait for this listener to the queue. */
    private void unlock(Queue<QueueTask> tasks) {
        for (QueueTask task = tasks.poll(); task != null; task = tasks.poll()) {
            for (RecordLock lock : task.locks()) {
                queue.finish(lock.delivery(), Outcome.UNLOCK, "");
                inFlight.decrementAndGet();
            }
        }
    }

    void fail(ThalwegException cause) {
        if (become(State.FAILED, cause)) {
            unlock(ready);
            unlock(resends);
            stopped.completeExceptionally(cause);
        }
    }

    @Override
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    @Override
    public void pause() {
        become(State.PAUSED, null);
        unlock(ready);
    }

    @Override
    public void resume() {
        become(State.RUNNING, null);
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        close();
        return stopped();
    }

    @Override
    public void close(Duration timeout) {
        close();
    }

    @Override
    public void close() {
        if (become(State.STOPPED, null)) {
            unlock(ready);
            unlock(resends);
            stopped.complete(null);
        }
    }

    private final class Outcomes implements QueueOutcomes {

        @Override
        public void finish(RecordLock lock, Outcome outcome, String message) {
            inFlight.decrementAndGet();
            if (queue.finish(lock.delivery(), outcome, message)) {
                deadLetters.incrementAndGet();
            } else if (outcome == Outcome.ACCEPT && !lock.isSkipped()) {
                handled.incrementAndGet();
            }
        }

        @Override
        public void split(QueueTask single) {
            keep(ready, single);
        }

        @Override
        public void resend(QueueTask task, ThalwegException problem) {
            keep(resends, task);
        }

        private void keep(Queue<QueueTask> tasks, QueueTask task) {
            tasks.add(task);
            if (stopped.isDone()) {
                unlock(tasks);
            }
        }

        @Override
        public void sent(QueueTask task) {}

        @Override
        public void attempted(long nanos) {}

        @Override
        public void fail(ThalwegException cause) {
            FakeListener.this.fail(cause);
        }
    }
}

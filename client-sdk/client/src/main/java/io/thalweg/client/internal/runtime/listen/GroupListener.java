package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.consumer.ConsumerSettings;
import io.thalweg.client.api.consumer.FetchSettings;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.consume.PollConsumer;
import io.thalweg.client.internal.runtime.produce.TransactionWriter;
import io.thalweg.client.internal.scheduling.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts a listener together, starts its threads and ends them. */
public final class GroupListener implements Listener {
    private static final Logger LOG = LoggerFactory.getLogger(GroupListener.class);
    private static final int POLL_RECORDS = 1_000;
    private static final long FETCH_BYTES = 16L << 20;

    private final ClientCore core;
    private final String group;
    private final PollConsumer<byte[], byte[]> consumer;
    private final WorkQueue queue;
    private final ListenerStatus status;
    private final ListenerMeters meters;
    private final @Nullable DeadLetterTopic deadLetters;
    private final @Nullable TransactionCommitter transactions;
    private final Thread poller;
    private final List<Thread> workers = new ArrayList<>();
    /** Completes before {@link #stopped}, so that no callback of the application holds up a close. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /**
     * @param producers is asked for one, if there is a dead-letter topic
     * @param writers is asked for one, if the listener is exactly-once
     */
    public GroupListener(
            ClientCore core,
            ListenerSettings<?, ?> settings,
            String name,
            Admin admin,
            Supplier<Producer<byte[], byte[]>> producers,
            Function<ProducerSettings<?, ?>, TransactionWriter> writers) {
        this.core = core;
        group = settings.group();
        String topic = settings.deadLetters();
        deadLetters = topic == null ? null : new DeadLetterTopic(topic, producers.get(), admin);
        FetchSettings fetch = new FetchSettings(POLL_RECORDS, FETCH_BYTES, settings.reset());
        consumer = new PollConsumer<>(
                core,
                new ConsumerSettings<>(Serdes.bytes(), Serdes.bytes(), fetch, settings.membership()),
                Isolation.READ_COMMITTED);
        BooleanSupplier surelyMember = consumer.control()::isSurelyMember;
        queue = new WorkQueue(settings, core.clocks(), surelyMember, consumer::wakeup);
        status = new ListenerStatus(core, settings, queue, surelyMember);
        meters = new ListenerMeters(core, group, queue);
        Intake intake = new Intake(consumer, queue, core.clocks(), deadLetters);
        transactions = settings.exactlyOnce()
                ? new TransactionCommitter(
                        core,
                        settings,
                        intake,
                        queue,
                        status,
                        meters,
                        writers.apply(OutputTransaction.SETTINGS),
                        name + "-committer")
                : null;
        Committer committer = transactions != null
                ? transactions
                : new OffsetCommitter(consumer, intake, status, core.clocks(), settings.commitInterval());
        PollLoop loop = new PollLoop(settings, consumer, intake, committer, queue, status, core.clocks());
        poller = new Thread(() -> run(loop), name);
        poller.setDaemon(false);
        RecordProcessor<?, ?> processor = new RecordProcessor<>(core, settings, queue, status, meters, deadLetters);
        for (int number = 1; number <= settings.concurrency(); number++) {
            Thread worker = new Thread(processor::work, name + "-worker-" + number);
            worker.setDaemon(true);
            workers.add(worker);
        }
    }

    public void start() {
        poller.start();
    }

    private void run(PollLoop loop) {
        try {
            workers.forEach(Thread::start);
            if (transactions != null) {
                transactions.start();
            }
            loop.run();
        } catch (RuntimeException | Error e) {
            status.fail(ThalwegException.from(e));
        }
        if (transactions != null) {
            transactions.close();
        }
        if (deadLetters != null) {
            // What it still holds belongs to records that come again, so it is not worth a long wait.
            deadLetters.producer().close(Collections.min(List.of(Duration.ofSeconds(1), status.timeToEnd())));
        }
        meters.close();
        ThalwegException failure = status.end();
        ended.complete(true);
        if (failure == null) {
            stopped.complete(null);
        } else {
            LOG.error("the listener of group {} has stopped; {}", group, failure.remedy(), failure);
            stopped.completeExceptionally(failure);
        }
    }

    @Override
    public ListenerHealth health() {
        ListenerStatus.Phase phase = status.refresh();
        return new Health(
                phase.state(),
                phase.since(),
                phase.problem(),
                Collections.unmodifiableSet(consumer.assignment()),
                queue.ask(Scheduler::unfinished),
                queue.ask(Scheduler::delayed),
                meters.handled(),
                meters.deadLetters());
    }

    @Override
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    @Override
    public void pause() {
        queue.pause(true);
    }

    @Override
    public void resume() {
        queue.pause(false);
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        status.stop();
        return stopped();
    }

    /** Begins to {@link #close(Duration)}, so that several listeners can drain at the same time. */
    public void beginClose(Duration timeout) {
        status.stop(timeout);
    }

    @Override
    public void close(Duration timeout) {
        beginClose(timeout);
        awaitEnd();
    }

    @Override
    public void close() {
        status.stop();
        awaitEnd();
    }

    /** Waits for a close that has begun, as long as that may take. */
    public void awaitEnd() {
        if (workers.contains(Thread.currentThread()) || poller.equals(Thread.currentThread())) {
            return;
        }
        try {
            Answers.patiently(core.clocks(), Clocks.millisOf(status.timeToEnd()), ended);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the listener of group {} did not stop in time; uncommitted records will be redelivered", group);
        }
    }

    private record Health(
            State state,
            Instant since,
            @Nullable ThalwegException cause,
            Set<TopicPartition> assignment,
            int inFlight,
            int retrying,
            long handled,
            long deadLetters)
            implements ListenerHealth {
        @Override
        public Optional<ThalwegException> problem() {
            return Optional.ofNullable(cause);
        }

        @Override
        public String toString() {
            return state + " since " + since + (cause == null ? "" : ": " + cause.getMessage());
        }
    }
}

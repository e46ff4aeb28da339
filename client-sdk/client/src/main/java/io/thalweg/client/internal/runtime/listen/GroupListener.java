package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.produce.TransactionWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener of a consumer group or a share group: it starts the threads and ends them. */
public final class GroupListener implements Listener {
    private static final Logger LOG = LoggerFactory.getLogger(GroupListener.class);

    private final ClientCore core;
    private final String group;
    private final HandlerWatchdog watchdog;
    private final ListenerEngine engine;
    private final ListenerStatus status;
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
        watchdog = new HandlerWatchdog(settings, core.clocks());
        engine = settings.queue() == null
                ? new GroupEngine(core, settings, name, admin, watchdog, producers, writers)
                : new QueueLoop(core, settings, admin, watchdog);
        status = engine.status();
        poller = new Thread(this::run, name);
        poller.setDaemon(false);
        for (int number = 1; number <= settings.concurrency(); number++) {
            Thread worker = new Thread(() -> failOnError(engine::work), name + "-worker-" + number);
            worker.setDaemon(true);
            workers.add(worker);
        }
    }

    public void start() {
        poller.start();
    }

    /** A thread that died unnoticed would keep its record, or the whole listener, unfinished forever. */
    private void failOnError(Runnable body) {
        try {
            body.run();
        } catch (Throwable e) {
            status.fail(ThalwegException.from(e));
        }
    }

    private void run() {
        failOnError(() -> {
            watchdog.start(core);
            workers.forEach(Thread::start);
            engine.run();
        });
        failOnError(engine::close);
        watchdog.close();
        engine.meters().close();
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
        return new HealthSnapshot(
                phase.state(),
                phase.since(),
                phase.problem(),
                engine.assignment(),
                engine.inFlight(),
                engine.retrying(),
                engine.meters().handled(),
                engine.meters().deadLetters(),
                watchdog.stalled());
    }

    @Override
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    @Override
    public void pause() {
        engine.dispatcher().pause(true);
    }

    @Override
    public void resume() {
        engine.dispatcher().pause(false);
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
}

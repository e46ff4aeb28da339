package io.thalweg.metadata.consensus;

import io.thalweg.metadata.quorum.FatalListener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the Raft server: it can close itself while the process lives on (state machine or log failure, a long
 * pause of the process, removal from the group), and a voter in that state must not pretend to be one. Also looks at
 * the leadership, and asks for snapshots by time.
 */
final class LifeCycleWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LifeCycleWatch.class);
    private static final long PERIOD_MILLIS = 250;

    private final Supplier<Optional<LifeCycle.State>> fatalState;
    private final Runnable leadership;
    private final Runnable snapshot;
    private final long snapshotMillis;
    private final FatalListener fatal;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "metadata-watch");
        thread.setDaemon(true);
        return thread;
    });

    LifeCycleWatch(
            Supplier<Optional<LifeCycle.State>> fatalState,
            Runnable leadership,
            Runnable snapshot,
            Duration snapshotInterval,
            FatalListener fatal) {
        this.fatalState = fatalState;
        this.leadership = leadership;
        this.snapshot = snapshot;
        this.snapshotMillis = snapshotInterval.toMillis();
        this.fatal = fatal;
    }

    void start() {
        timer.scheduleWithFixedDelay(guarded(this::check), PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        timer.scheduleWithFixedDelay(guarded(snapshot), snapshotMillis, snapshotMillis, TimeUnit.MILLISECONDS);
    }

    /** The timer would not run a task again that has failed once, and nobody would look after the server any more. */
    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("Could not check the state of the Raft server; retrying at the next interval", e);
            }
        };
    }

    private void check() {
        Optional<LifeCycle.State> state = fatalState.get();
        if (state.isPresent()) {
            timer.shutdown();
            fatal.onFatal("the Raft server is " + state.get(), null);
            return;
        }
        leadership.run();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}

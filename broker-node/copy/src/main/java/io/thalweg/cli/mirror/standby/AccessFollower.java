package io.thalweg.cli.mirror.standby;

import io.thalweg.cli.copy.AccessSync.Round;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a sync of access on its own thread, so that a backlog of records does not delay a revocation. Only a failure
 * of the first sync ends the command: later, a standby with outdated ACLs is better than one without new records.
 */
public final class AccessFollower implements AutoCloseable {
    /** Each sync adds a line to the source's audit log. */
    private static final long INTERVAL_SECONDS = 5;

    private static final int THOROUGH_EVERY = 12;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Consumer<Round> sync;
    private final RetryNotes retries;
    private final Consumer<String> notes;
    private long rounds;

    /** During an outage, the source may have been installed again. */
    private boolean failed;

    private @Nullable String rejection;

    AccessFollower(Consumer<Round> sync, RetryNotes retries, Consumer<String> notes) {
        this.sync = sync;
        this.retries = retries;
        this.notes = notes;
    }

    void start(Round first, boolean continuous) {
        sync.accept(first);
        if (continuous) {
            thread.scheduleWithFixedDelay(this::round, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    void round() {
        try {
            Round due = ++rounds % THOROUGH_EVERY == 0 ? Round.THOROUGH : Round.QUICK;
            sync.accept(failed ? Round.FIRST : due);
            failed = false;
            retries.succeeded(this);
            if (rejection != null) {
                rejection = null;
                notes.accept("access is followed again");
            }
        } catch (RetriableException e) {
            failed = true;
            retries.failed(this, e);
        } catch (RuntimeException e) {
            failed = true;
            retries.succeeded(this);
            String side = e instanceof ThalwegException known ? known.details().get("cluster") : null;
            String cause = (side == null ? "" : "in the " + side + ": ")
                    + e.getMessage()
                    + (e instanceof CommandFailure own ? "; " + own.remedy() : "");
            if (!cause.equals(rejection) && !thread.isShutdown()) {
                rejection = cause;
                notes.accept("cannot follow access, so the target may lack revocations; retrying: " + cause);
            }
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}

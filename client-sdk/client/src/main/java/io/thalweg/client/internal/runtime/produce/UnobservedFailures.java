package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.runtime.observe.WatchedFuture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The failed sends of a producer whose futures nobody has {@linkplain WatchedFuture observed}. It counts them, and
 * keeps no future. Thread-safe.
 *
 * <p>The next flush or close reports a failure. If another thread's flush has done so, the next flush of the sending
 * thread reports it again, because that thread would otherwise take its records for stored.
 */
public final class UnobservedFailures {
    private static final int MAX_TALLIES = 1_024;

    private final List<Tally> tallies = new ArrayList<>();

    /** The failures of one thread with one reason. */
    private static final class Tally {
        final long threadId;
        final ThalwegException first;
        boolean outcomeUnknown;
        long added;
        long unobserved;
        long logged;
        boolean reported;

        Tally(long threadId, ThalwegException first) {
            this.threadId = threadId;
            this.first = first;
        }
    }

    /** Call this before the future fails. Returns whether the failure was counted. */
    public boolean add(CompletableFuture<?> future, ThalwegException cause) {
        return future instanceof WatchedFuture<?> watched && watched.isUnclaimed() && count(watched, cause);
    }

    private synchronized boolean count(WatchedFuture<?> future, ThalwegException cause) {
        Tally tally = tallyOf(future.threadId(), cause);
        if (!future.onObserved(() -> observed(tally))) {
            return false;
        }
        tally.added++;
        tally.unobserved++;
        tally.outcomeUnknown |= cause.outcomeUnknown();
        return true;
    }

    private synchronized void observed(Tally tally) {
        tally.unobserved--;
    }

    private Tally tallyOf(long threadId, ThalwegException cause) {
        for (Tally tally : tallies.reversed()) {
            boolean same = tally.threadId == threadId && tally.first.reason() == cause.reason();
            if (same && !tally.reported && tally.unobserved > 0) {
                return tally;
            }
        }
        tallies.removeIf(tally -> tally.unobserved == 0);
        if (tallies.size() == MAX_TALLIES) {
            Tally spare =
                    tallies.stream().filter(tally -> tally.reported).findFirst().orElse(null);
            if (spare == null) {
                return tallies.getLast();
            }
            tallies.remove(spare);
        }
        tallies.add(new Tally(threadId, cause));
        return tallies.getLast();
    }

    /** Completes the future of a flush. Its failure counts as a report only when it is observed. */
    public void completeFlush(WatchedFuture<Void> flushed) {
        Map<Tally, Long> covered = new HashMap<>();
        ThalwegException failure;
        synchronized (this) {
            List<Tally> due = select(tally -> !tally.reported || tally.threadId == flushed.threadId());
            due.forEach(tally -> covered.put(tally, tally.added));
            failure = summary(due);
        }
        if (failure == null) {
            flushed.complete(null);
            return;
        }
        Runnable reported = () -> reported(covered, flushed.threadId());
        if (!flushed.onObserved(reported)) {
            reported.run();
        }
        flushed.completeExceptionally(failure);
    }

    private synchronized void reported(Map<Tally, Long> covered, long threadId) {
        covered.forEach((tally, added) -> tally.reported |= tally.added == added);
        tallies.removeIf(tally -> tally.reported && tally.threadId == threadId && covered.containsKey(tally));
    }

    /** For a close: throws the failures that no flush has reported. */
    public synchronized void throwUnreported() {
        ThalwegException failure = summary(select(tally -> !tally.reported));
        tallies.clear();
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns the unreported failures if there are new ones since the last call, and otherwise null. */
    synchronized @Nullable ThalwegException takeForLog() {
        List<Tally> due = select(tally -> !tally.reported && tally.logged < tally.added);
        due.forEach(tally -> tally.logged = tally.added);
        return summary(due);
    }

    private List<Tally> select(Predicate<Tally> wanted) {
        return tallies.stream()
                .filter(tally -> tally.unobserved > 0)
                .filter(wanted)
                .toList();
    }

    private static @Nullable ThalwegException summary(List<Tally> due) {
        if (due.isEmpty()) {
            return null;
        }
        ThalwegException first = due.getFirst().first;
        long records = due.stream().mapToLong(tally -> tally.unobserved).sum();
        Map<String, String> details = new HashMap<>(first.details());
        details.put("records", Long.toString(records));
        String message = (records == 1
                        ? "1 record was not delivered, and the application did not check the result of its send: "
                        : records + " records were not delivered, and the application did not check the result of"
                                + " their sends; the first failure: ")
                + first.getMessage();
        return due.stream().anyMatch(tally -> tally.outcomeUnknown)
                ? ThalwegException.withUnknownOutcome(first.reason(), message, details, first)
                : ThalwegException.withoutEffect(first.reason(), message, details, first);
    }
}

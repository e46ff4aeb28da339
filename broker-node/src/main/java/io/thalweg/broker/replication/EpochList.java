package io.thalweg.broker.replication;

import io.thalweg.broker.record.EpochOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader epochs of a log, ascending, from the one in force at the log start. Each begins where its first batch
 * does; only the oldest may begin earlier or later, when what was before is gone.
 */
final class EpochList {
    /** Immutable: there are many logs with one epoch. */
    private List<EpochOffset> starts;

    EpochList(List<EpochOffset> starts) {
        this.starts = List.copyOf(starts);
    }

    /** A batch of this epoch is appended at an offset; {@code chain} is the chain hash below it. */
    void appended(long epoch, long baseOffset, long chain) {
        Invariant.check(epoch >= lastEpoch(), "epochs in a log do not go back");
        if (epoch > lastEpoch()) {
            List<EpochOffset> more = new ArrayList<>(starts);
            more.add(new EpochOffset(epoch, baseOffset, chain));
            starts = List.copyOf(more);
        }
    }

    /** The log was cut at an offset. */
    void truncated(long fromOffset) {
        int kept = starts.size();
        while (kept > 0 && starts.get(kept - 1).firstOffset() >= fromOffset) {
            kept--;
        }
        starts = List.copyOf(starts.subList(0, kept));
    }

    /** The log begins later: keep the epoch in force there and all after it. */
    void startsAt(long logStart) {
        int gone = 0;
        while (gone + 1 < starts.size() && starts.get(gone + 1).firstOffset() <= logStart) {
            gone++;
        }
        starts = List.copyOf(starts.subList(gone, starts.size()));
    }

    /** All of them; immutable. */
    List<EpochOffset> all() {
        return starts;
    }

    void clear() {
        starts = List.of();
    }

    void reset(EpochOffset only) {
        starts = List.of(only);
    }

    /** Epoch of the last batch, 0 for a log without any. */
    long lastEpoch() {
        return starts.isEmpty() ? 0 : starts.get(starts.size() - 1).epoch();
    }

    /** Whether the last epoch begins at the log end, as it does in a log that was reset and has no batch yet. */
    boolean endsWithEmptyEpoch(long logEnd) {
        return !starts.isEmpty() && starts.get(starts.size() - 1).firstOffset() == logEnd;
    }

    /** The oldest kept entry; null for a log without any. */
    @Nullable
    EpochOffset oldest() {
        return starts.isEmpty() ? null : starts.get(0);
    }

    @Nullable
    EpochOffset find(long epoch) {
        for (int i = starts.size() - 1; i >= 0; i--) {
            if (starts.get(i).epoch() == epoch) {
                return starts.get(i);
            }
        }
        return null;
    }

    /** Where an epoch of the list ends: where the next begins, or at the log end. */
    long endOf(long epoch, long logEnd) {
        for (EpochOffset start : starts) {
            if (start.epoch() > epoch) {
                return start.firstOffset();
            }
        }
        return logEnd;
    }

    /** The entries at or below an epoch, newest first, at most {@code limit}. */
    List<EpochOffset> newestUpTo(long epoch, int limit) {
        List<EpochOffset> found = new ArrayList<>();
        for (int i = starts.size() - 1; i >= 0 && found.size() < limit; i--) {
            if (starts.get(i).epoch() <= epoch) {
                found.add(starts.get(i));
            }
        }
        return found;
    }

    /** First offset of the oldest entry at or above an epoch; null if all are below. */
    @Nullable
    EpochOffset oldestFrom(long epoch) {
        for (EpochOffset start : starts) {
            if (start.epoch() >= epoch) {
                return start;
            }
        }
        return null;
    }

    /** The entry in force at an offset: the last one that begins at or below it. */
    @Nullable
    EpochOffset inForceAt(long offset) {
        EpochOffset found = null;
        for (EpochOffset start : starts) {
            if (start.firstOffset() <= offset) {
                found = start;
            }
        }
        return found;
    }
}

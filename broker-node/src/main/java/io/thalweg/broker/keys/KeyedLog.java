package io.thalweg.broker.keys;

import io.thalweg.broker.compaction.CleanSection;
import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * A replica at one moment, as far as its key index is concerned.
 *
 * @param established whether it leads, has every committed record below its high watermark, and is not handing off
 * @param leased whether the broker's lease held after the other components were read
 * @param acknowledgesEarly whether records above the high watermark may have been acknowledged
 */
public record KeyedLog(
        LogicalLog log,
        long leaderEpoch,
        long logEnd,
        boolean leading,
        boolean established,
        boolean leased,
        boolean acknowledgesEarly) {

    /**
     * While this stays equal, a committed record at or above the log start neither changes nor disappears.
     *
     * @param cleaning the offset of the last cleaning's closing batch; -1 without one
     */
    record Edition(LogId log, long leaderEpoch, long cleaning) {}

    Edition edition() {
        CleanSection section = log.layout().cleanSection();
        return new Edition(log.id(), leaderEpoch, section == null ? -1 : section.offset());
    }

    public long logStart() {
        return log.layout().logStart();
    }

    public long highWatermark() {
        return log.layout().highWatermark();
    }

    /** Cleanings may have removed records below this offset. */
    long cleanedEnd() {
        return log.layout().cleanSection() == null ? 0 : log.layout().cut();
    }

    OptionalLong chainAt(long offset) {
        return log.store().chainAt(log.id(), offset);
    }

    /** As {@link LogicalLog#readCached}, below the high watermark. */
    LogSlice read(long offset, int maxBytes) {
        return log.readCached(offset, highWatermark(), maxBytes, ByteBuffer::allocate);
    }

    /** Whether the replica has only grown since this moment, so that all reads of this log in between were complete. */
    boolean isContinuedBy(KeyedLog later) {
        LogLayout before = log.layout();
        LogLayout after = later.log.layout();
        return leaderEpoch == later.leaderEpoch
                && log.id().equals(later.log.id())
                && before.storedStart() == after.storedStart()
                && before.logStart() == after.logStart()
                && Objects.equals(before.cleanSection(), after.cleanSection());
    }
}

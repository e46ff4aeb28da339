package io.thalweg.broker.runtime.retention;

import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.compaction.RetentionWish;
import io.thalweg.broker.compaction.ScheduledBatches;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TopicConfig;

/** A log in memory, with the steps that a {@link RetentionPass} takes for it. */
public final class ExpiringLog {
    public final Partition partition;
    public long start;

    private final LogStore store;
    private final TestLog batches;

    public ExpiringLog(LogStore store, Partition partition) {
        this.store = store;
        this.partition = partition;
        batches = TestLog.created(store, new LogId(partition.number()));
    }

    public void append(int records, long nowMillis) {
        batches.appendAt(records, nowMillis);
        batches.state(start, end(), end());
    }

    public long end() {
        return batches.end();
    }

    public LogicalLog log() {
        return new LogicalLog(store, batches.id(), new LogLayout(start, end(), 0, null, end(), 0));
    }

    public ReaderHolds.Led led() {
        return new ReaderHolds.Led(partition, "orders-" + partition.position(), start, 0);
    }

    /** Returns where the log would start without readers. */
    public long expire(ReaderHolds holds, TopicConfig config, long nowMillis) {
        long keepBytes = config.retentionBytes() < 0 ? Long.MAX_VALUE : config.retentionBytes();
        var limits = new RetentionLimits(nowMillis - config.retentionMillis(), nowMillis, keepBytes);
        var expired = new ScheduledBatches(log(), limits, RetentionWish.of(log(), limits, false));
        start = holds.afterQueues(partition.id(), config, expired, holds.limit(partition.id(), config, expired))
                .logStart();
        batches.state(start, end(), end());
        return expired.expired().logStart();
    }
}

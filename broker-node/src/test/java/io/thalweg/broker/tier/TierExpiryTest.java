package io.thalweg.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.metadata.model.TierRoot;
import org.junit.jupiter.api.Test;

final class TierExpiryTest {

    /** A consumer that has read all expired records is at offset 2, and must not be reset. */
    @Test
    void shouldNotEraseTheControlBatchAfterTheLastExpiredRecord() {
        TieredLog log = new TieredLog(4);
        log.append(1, () -> 1_000);
        RecordBatch control = CopiedBatches.gap(2, 3, TestLog.SEED);
        control.stamp(2, 1, 0);
        log.local.at(3, control.chainAfter(log.local.chain()));
        log.store.write(new LogChanges().append(log.local.id(), control, log.local.chain()));
        log.append(1, () -> 9_000);
        var limits = new RetentionLimits(5_000, 10_000, Long.MAX_VALUE);

        TierRoot erased = new TierExpiry(log.upload(), 0, limits, 0).erase(log.reader, 7, log::send);

        assertThat(erased.startOffset()).isEqualTo(2);
    }
}

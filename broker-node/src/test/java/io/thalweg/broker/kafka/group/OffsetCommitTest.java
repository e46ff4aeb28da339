package io.thalweg.broker.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.CommittedOffset;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;

final class OffsetCommitTest {

    @Test
    void shouldStoreANegativeOffset() {
        assertThat(stored(0).offset()).isZero();
        assertThat(stored(-2).offset()).isEqualTo(-2);
    }

    private static CommittedOffset stored(long offset) {
        return OffsetCommit.offset(new OffsetCommitRequestPartition().setCommittedOffset(offset));
    }
}

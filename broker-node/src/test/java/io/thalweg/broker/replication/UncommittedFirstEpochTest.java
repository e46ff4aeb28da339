package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stamped;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.producer.ProducerTable;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A follower was reset at offset 100 in epoch 30, and has no committed batch. The next leader has an older log start,
 * and no batch of epoch 30 at that offset.
 */
final class UncommittedFirstEpochTest {
    private static final LeaderEpoch OLD = new LeaderEpoch(30);
    private static final LeaderEpoch NEW = new LeaderEpoch(40);

    private final ReplicaFixture fixture = new ReplicaFixture();

    @ParameterizedTest
    @CsvSource({"false, 20, 0", "false, 20, 50", "true, 20, 50", "true, 30, 50"})
    void shouldFollowFromItsOwnLogStart(boolean hasBatch, long leadersEpoch, long leadersStart) {
        // given
        resetAndChangeLeader(hasBatch);

        // when
        List<ReplicaAction> actions = diverged(leadersEpoch, leadersStart, 100);

        // then
        assertThat(only(ReplicaAction.SendToLeader.class, actions))
                .singleElement()
                .extracting(ReplicaAction.SendToLeader::message)
                .isInstanceOfSatisfying(FollowerMessage.Follow.class, follow -> {
                    assertThat(follow.lastEpoch()).isEqualTo(leadersEpoch);
                    assertThat(follow.highWatermark()).isEqualTo(100);
                    assertThat(follow.logEnd()).isEqualTo(100);
                    assertThat(follow.chain()).isEqualTo(77);
                });
        assertThat(only(ReplicaAction.ResetLog.class, actions))
                .extracting(ReplicaAction.ResetLog::keptTable)
                .containsExactly(ProducerTable.STORE_TABLE);
        assertThat(fixture.replica.producerRows(ProducerRows.FIRST, 1 << 10).rows())
                .hasSize(1);
    }

    @Test
    void shouldStopIfTheLeaderLacksCommittedOffsets() {
        resetAndChangeLeader(false);

        diverged(20, 50, 99);

        assertThat(fixture.replica.role()).isEqualTo(ReplicaRole.STOPPED);
    }

    private void resetAndChangeLeader(boolean hasBatch) {
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(stream(2));
        EpochOffset atStart = new EpochOffset(30, 100, 77);
        fixture.replica.onLeaderMessage(
                stream(2), new LeaderMessage.Reset(OLD, ResetCause.BELOW_LOG_START, 0, 100, atStart, oneProducer()));
        if (hasBatch) {
            fixture.replica.onLeaderMessage(stream(2), new LeaderMessage.Matched(OLD, 100, 100, 100));
            fixture.replica.onLeaderMessage(
                    stream(2), new LeaderMessage.Data(OLD, 100, 100, List.of(stamped(100, 30))));
        }
        fixture.store();
        fixture.view(3, 40);
        fixture.replica.onLeaderConnected(stream(3));
    }

    private static ProducerRows oneProducer() {
        RecordBatch batch = new BatchBuilder(ReplicaFixture.SEED)
                .producer(9, 0, 0)
                .add(new byte[0], new byte[] {1}, 0)
                .build();
        batch.stamp(99, 20, 1_000_000);
        ProducerTable table = new ProducerTable();
        table.appended(batch);
        table.committed(100);
        return table.rows(ProducerRows.FIRST, 1 << 10);
    }

    private List<ReplicaAction> diverged(long epoch, long logStart, long epochEnd) {
        List<EpochOffset> entries = List.of(new EpochOffset(epoch, 0, 0));
        return fixture.replica.onLeaderMessage(
                stream(3), new LeaderMessage.Diverged(NEW, entries, epochEnd, logStart, epochEnd, epochEnd + 1));
    }
}

package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stamped;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.broker.replication.view.LogOffer;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How recoveries affect a follower whose leader has a higher log start. */
final class TrimmedLogRecoveryTest {
    private static final LeaderEpoch OLD = new LeaderEpoch(30);
    private static final LeaderEpoch EPOCH = new LeaderEpoch(40);

    private final ReplicaFixture fixture = new ReplicaFixture();

    /** The leader may have only a part of its snapshot, so this log may be the last copy of the other rows. */
    @Test
    void shouldQuarantineAnInternalLogThatStartsBelowARecoveredLeaders() {
        // given
        fixture.internal();
        followAfterFiveRecords(true);
        LeaderMessage matched = new LeaderMessage.Matched(EPOCH, 5, 3, 3);

        // when
        List<ReplicaAction> first = hear(matched);
        fixture.replica.onQuarantined();
        List<ReplicaAction> second = hear(matched);

        // then
        assertThat(first).containsExactly(new ReplicaAction.Quarantine(0, 5, 40));
        assertThat(second).contains(new ReplicaAction.WipeLog());
    }

    @Test
    void shouldRankAnInternalLogLastUntilItHasTheWholeSnapshot() {
        // given
        fixture.internal();
        followAfterFiveRecords(false);

        // when
        List<ReplicaAction> reset = hear(resetAt(100));
        hear(new LeaderMessage.Matched(EPOCH, 100, 100, 102));
        hear(new LeaderMessage.Data(EPOCH, 100, 102, List.of(stamped(100, 40))));
        LogOffer partial = fixture.replica.offer();
        hear(new LeaderMessage.Data(EPOCH, 100, 102, List.of(stamped(101, 40))));

        // then
        assertThat(reset).doesNotContain(new ReplicaAction.ChangeLogs(ReplicaAction.ChangeLogs.Step.SET_ASIDE));
        assertThat(partial).isEqualTo(new LogOffer(0, 100, 101, 101, false, false));
        assertThat(fixture.replica.offer()).isEqualTo(new LogOffer(40, 100, 102, 102, false, false));
    }

    @Test
    void shouldNotQuarantineALogThatHasFollowedALeaderSinceTheRecovery() {
        // given
        followAfterFiveRecords(true);
        hear(new LeaderMessage.Matched(EPOCH, 5, 0, 5));
        hear(new LeaderMessage.Data(EPOCH, 0, 6, List.of(stamped(5, 40))));
        fixture.replica.onLeaderGone(stream(3));
        fixture.replica.onLeaderConnected(stream(3));

        // when
        List<ReplicaAction> reset = hear(resetAt(100));

        // then
        assertThat(only(ReplicaAction.Quarantine.class, reset)).isEmpty();
        assertThat(only(ReplicaAction.ResetLog.class, reset)).hasSize(1);
    }

    private static LeaderMessage resetAt(long logStart) {
        EpochOffset atStart = new EpochOffset(40, logStart, 77);
        return new LeaderMessage.Reset(EPOCH, ResetCause.BELOW_LOG_START, 0, logStart, atStart, ProducerRows.NONE);
    }

    /** The follower has five records of epoch 30, three of them committed. Broker 3 then leads in epoch 40. */
    private void followAfterFiveRecords(boolean recovered) {
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(stream(2));
        fixture.replica.onLeaderMessage(stream(2), new LeaderMessage.Matched(OLD, 0, 0, 0));
        List<RecordBatch> batches =
                List.of(stamped(0, 30), stamped(1, 30), stamped(2, 30), stamped(3, 30), stamped(4, 30));
        fixture.replica.onLeaderMessage(stream(2), new LeaderMessage.Data(OLD, 0, 3, batches));
        fixture.store();
        if (recovered) {
            fixture.recovered(3, 40);
        } else {
            fixture.view(3, 40);
        }
        fixture.replica.onLeaderConnected(stream(3));
    }

    private List<ReplicaAction> hear(LeaderMessage message) {
        return fixture.replica.onLeaderMessage(stream(3), message);
    }
}

package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stamped;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.metadata.model.LeaderEpoch;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Epochs that begin without a batch. The replica under test is broker 1. */
final class AdoptedEpochTest {
    private static final LeaderEpoch FIRST = new LeaderEpoch(30);
    private static final LeaderEpoch SECOND = new LeaderEpoch(40);
    private static final long WEEK_MILLIS = Duration.ofDays(7).toMillis();

    private final ReplicaFixture fixture = new ReplicaFixture();
    private long follows;

    @BeforeEach
    void allowDenseOffsets() {
        fixture.replica.allowDenseOffsets(true);
    }

    @Test
    void shouldGiveTheFirstRecordOffsetZero() {
        assertThat(only(ReplicaAction.Append.class, fixture.view(1, 30))).isEmpty();

        assertThat(only(ReplicaAction.Append.class, fixture.append()))
                .singleElement()
                .satisfies(append -> assertThat(append.batch().baseOffset()).isZero());
    }

    @Test
    void shouldBeEstablishedWhenEveryHolderHasAdoptedTheEpochDurably() {
        // given
        fixture.view(1, 30);
        follow(2, FIRST, 0, 0, 0);
        follow(3, FIRST, 0, 0, 0);
        fixture.replica.onFollowerMessage(stream(2), new FollowerMessage.Ack(FIRST, 0, 0, 0, true));
        fixture.write();

        // then: equal log ends prove nothing
        assertThat(fixture.replica.role()).isEqualTo(ReplicaRole.LEADER_STARTING);
        fixture.replica.onFollowerMessage(stream(3), new FollowerMessage.Ack(FIRST, 0, 0, 0, true));
        assertThat(fixture.replica.role()).isEqualTo(ReplicaRole.LEADER_STARTING);
        fixture.sync();
        assertThat(fixture.replica.role()).isEqualTo(ReplicaRole.LEADER);
    }

    /** The new leader has three committed records, and knows of one. */
    @Test
    void shouldNotLetAReplicaJoinThatHasOnlyReachedTheKnownHighWatermark() {
        // given
        followFirstLeader(3, 1);
        fixture.holders(1, 2);
        fixture.view(1, 40);
        fixture.store();

        // when
        List<ReplicaAction> early = follow(3, SECOND, 1, 30, stamped(0, 30).chainAfter(0));

        // then
        assertThat(sent(early)).contains(new LeaderMessage.Matched(SECOND, 1, 0, 1, 3));
        assertThat(only(ReplicaAction.ProposeHolders.class, early)).isEmpty();
        assertThat(only(ReplicaAction.ProposeHolders.class, fixture.replica.onTick()))
                .isEmpty();
    }

    @Test
    void shouldRemoveAHolderThatNeverAdoptsTheEpoch() {
        // given
        fixture.view(1, 30);
        fixture.store();
        follow(2, FIRST, 0, 0, 0);
        follow(3, FIRST, 0, 0, 0);
        fixture.replica.onFollowerMessage(stream(2), new FollowerMessage.Ack(FIRST, 0, 0, 0, true));

        // when
        fixture.time(ReplicationSettings.DEFAULTS.replicaLagMaxMillis() + 1);

        // then
        assertThat(only(ReplicaAction.ProposeHolders.class, fixture.replica.onTick()))
                .singleElement()
                .satisfies(action -> assertThat(action.proposal().holders())
                        .containsExactly(ReplicaFixture.holder(1), ReplicaFixture.holder(2)));
    }

    /** Otherwise a power failure would bring the truncated record back after the leader has reported the log end. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAcknowledgeTheAdoptionOnlyWhenAnEarlierTruncationIsDurable(boolean fsync) {
        // given
        fixture.settings(2, fsync);
        followFirstLeader(3, 2);
        fixture.view(3, 40);
        fixture.replica.onLeaderConnected(stream(3));
        hear(3, new LeaderMessage.Diverged(SECOND, List.of(new EpochOffset(30, 0, 0)), 2, 0, 2, 2));

        // when
        List<ReplicaAction> matched = hear(3, new LeaderMessage.Matched(SECOND, 2, 0, 2, 2));

        // then
        assertThat(matched).contains(new ReplicaAction.StoreAdoptedEpoch(40));
        assertThat(acks(matched)).noneMatch(FollowerMessage.Ack::adopted);
        assertThat(acks(fixture.write())).isEmpty();
        assertThat(fixture.replica.awaitsAdoption()).isTrue();
        assertThat(acks(fixture.sync())).singleElement().matches(FollowerMessage.Ack::adopted);
    }

    /** A replica with an uncommitted batch of epoch 35 must not win a recovery against this one. */
    @Test
    void shouldOfferTheAdoptedEpochOnlyWithEverythingThatItsLeaderInherited() {
        // given
        followFirstLeader(1, 0);
        fixture.view(3, 40);
        fixture.replica.onLeaderConnected(stream(3));

        // when
        hear(3, new LeaderMessage.Matched(SECOND, 1, 0, 0, 2));
        long behind = fixture.replica.offer().lastEpoch();
        hear(3, new LeaderMessage.Data(SECOND, 0, 0, List.of(stamped(1, 30))));

        // then
        assertThat(behind).isEqualTo(30);
        assertThat(fixture.replica.offer().lastEpoch()).isEqualTo(40);
    }

    @Test
    void shouldFollowALeaderThatBeginsWithAnEpochStart() {
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(stream(2));

        List<ReplicaAction> matched = hear(2, new LeaderMessage.Matched(FIRST, 0, 0, 0));

        assertThat(only(ReplicaAction.StoreAdoptedEpoch.class, matched)).isEmpty();
    }

    /** Retention has deleted every committed record, and the only other one was truncated. */
    @Test
    void shouldLeadAnIdleLogWithoutAnyEpochEntry() {
        // given
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(stream(2));
        EpochOffset atStart = new EpochOffset(30, 100, 77);
        hear(2, new LeaderMessage.Reset(FIRST, ResetCause.BELOW_LOG_START, 0, 100, atStart, ProducerRows.NONE));
        hear(2, new LeaderMessage.Diverged(FIRST, List.of(new EpochOffset(20, 100, 77)), 100, 100, 100, 100));
        assertThat(fixture.replica.epochs()).isEmpty();
        fixture.view(1, 40);

        // then: an equal log matches, and a new one begins at the log start
        LeaderMessage matched = new LeaderMessage.Matched(SECOND, 100, 100, 100, 100);
        assertThat(sent(follow(2, SECOND, 100, 20, 77))).containsExactly(matched);
        assertThat(sent(follow(2, SECOND, 100, 40, 77))).containsExactly(matched);
        assertThat(sent(follow(2, SECOND, 100, 20, 78))).doesNotContain(matched);
        FollowerMessage.Follow empty = new FollowerMessage.Follow(SECOND, 0, 0, 0, 0, 0, 0, 0, 1);
        assertThat(sent(fixture.replica.onFollowerMessage(stream(3, Lane.BULK), empty)))
                .singleElement()
                .isInstanceOfSatisfying(
                        LeaderMessage.Reset.class,
                        reset -> assertThat(reset.epochAtStart()).isEqualTo(new EpochOffset(40, 100, 77)));
    }

    @Test
    void shouldExpireProducersOnAFollowerWithoutABatch() {
        // given
        followWithProducer(1_000_000);

        // when
        fixture.time(WEEK_MILLIS + 1);
        List<ReplicaAction> actions = fixture.replica.onProducerExpiry(1_000_001);

        // then
        assertThat(only(ReplicaAction.StoreProducer.class, actions))
                .singleElement()
                .satisfies(stored -> assertThat(stored.row().value()).isNull());
        assertThat(fixture.replica.positions().logEnd()).isEqualTo(1);
    }

    @Test
    void shouldKeepAnActiveProducerOnAFollowerWhoseLeaderHasALateClock() {
        // given: the leader's clock is two weeks behind
        fixture.time(2 * WEEK_MILLIS);
        followWithProducer(1_000_000);

        // when
        List<ReplicaAction> actions = fixture.replica.onProducerExpiry(1_000_000 + WEEK_MILLIS);

        // then
        assertThat(actions).isEmpty();
    }

    private void followWithProducer(long appendMillis) {
        followFirstLeader(0, 0);
        RecordBatch batch = new BatchBuilder(ReplicaFixture.SEED)
                .producer(9, 0, 0)
                .add(new byte[0], new byte[] {1}, 0)
                .build();
        batch.stamp(0, 30, appendMillis);
        hear(2, new LeaderMessage.Data(FIRST, 0, 1, List.of(batch)));
        fixture.store();
    }

    private void followFirstLeader(int records, long highWatermark) {
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(stream(2));
        hear(2, new LeaderMessage.Matched(FIRST, 0, 0, 0, 0));
        List<RecordBatch> batches = LongStream.range(0, records)
                .mapToObj(offset -> stamped(offset, 30))
                .toList();
        hear(2, new LeaderMessage.Data(FIRST, 0, highWatermark, batches));
        fixture.store();
    }

    private List<ReplicaAction> hear(int leader, LeaderMessage message) {
        return fixture.replica.onLeaderMessage(stream(leader), message);
    }

    private List<ReplicaAction> follow(int follower, LeaderEpoch epoch, long end, long lastEpoch, long chain) {
        return fixture.replica.onFollowerMessage(
                stream(follower), new FollowerMessage.Follow(epoch, 0, 0, end, end, lastEpoch, chain, 0, ++follows));
    }

    private static List<LeaderMessage> sent(List<ReplicaAction> actions) {
        return only(ReplicaAction.SendToFollower.class, actions).stream()
                .map(ReplicaAction.SendToFollower::message)
                .toList();
    }

    private static List<FollowerMessage.Ack> acks(List<ReplicaAction> actions) {
        return only(ReplicaAction.SendToLeader.class, actions).stream()
                .map(ReplicaAction.SendToLeader::message)
                .filter(FollowerMessage.Ack.class::isInstance)
                .map(FollowerMessage.Ack.class::cast)
                .toList();
    }
}

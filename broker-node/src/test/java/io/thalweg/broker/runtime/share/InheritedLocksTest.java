package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.ShareOutcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The locks of records without keys when the leader changes. */
final class InheritedLocksTest {
    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    void shouldNotRestartARunningJob(String order) {
        LeaderRig rig = new LeaderRig(ORDER, order);
        rig.receive(1);
        rig.append(new BatchBuilder(MemoryPartition.SEED)
                .add(new PlainRecord(null, ByteBuffer.allocate(1), List.of(), rig.wallMillis))
                .build());
        Acquired job = rig.receive(1);

        for (int restart = 0; restart < 3; restart++) {
            rig.failOver();
            assertThat(rig.receive(1).parts()).isEmpty();
            rig.advance(29_000);
            rig.ack(job, ShareOutcome.RENEW);
        }

        rig.ack(job, ACCEPT);
        assertThat(rig.figures().backlog()).isZero();
    }

    @Test
    void shouldEndAnInheritedLockThatIsNotRenewed() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b", "c");
        Acquired jobs = rig.receive(3);
        rig.failOver();

        rig.advance(20_000);
        rig.ack(jobs, ACCEPT, 1);
        rig.advance(30_000);
        rig.ack(jobs, ShareOutcome.RENEW, 0);
        rig.advance(6_000);

        assertThat(offsets(rig.receive(3))).containsExactly(2L);
        assertThat(rig.await(rig.report(KEY, jobs, ShareOutcome.RENEW, 2))).containsExactly(AckResult.LOCK_LOST);
    }

    @Test
    void shouldStoreTheLocksOfManyRequestsInOneSmallWrite() {
        LeaderRig rig = new LeaderRig();
        rig.produce(1, 2_001, 1);
        rig.receive(1);
        rig.coordinator.writes.clear();

        var responses = IntStream.range(0, 20).mapToObj(i -> rig.ask(KEY, 100)).toList();

        responses.forEach(response -> assertThat(rig.await(response).parts()).hasSize(100));
        assertThat(rig.coordinator.writes).hasSize(1);
        assertThat(rig.coordinator.writes.get(0).get(0).pages().values().stream()
                        .mapToInt(page -> page.length)
                        .sum())
                .isLessThan(500);
    }

    @Test
    void shouldOfferTheRecordsOfAKafkaConsumerAgainAtOnce() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        rig.fetch("member", 1, false);
        rig.advance(1_000);

        rig.failOver();

        assertThat(offsets(rig.receive(1))).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    void shouldNotGiveUpAJobThatMayNeverHaveReachedAWorker(String order) {
        LeaderRig rig = new LeaderRig(ORDER, order, "share.delivery.count.limit", "1");
        rig.produce("a");
        rig.receive(1);
        rig.failOver();
        rig.figures();

        rig.advance(40_000);
        assertThat(offsets(rig.receive(1))).containsExactly(0L);
        rig.advance(40_000);
        assertThat(rig.figures().dropped()).isOne();
    }
}

package io.thalweg.broker.share.coordinator;

import static io.thalweg.broker.share.coordinator.StoredShard.JOBS;
import static io.thalweg.broker.share.coordinator.StoredShard.MAIL;
import static io.thalweg.broker.share.coordinator.StoredShard.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareHeartbeat;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MemberProtocolTest {
    private static final Map<TopicId, Integer> ALL_JOBS = Map.of(JOBS.id(), 2);

    private final StoredShard stored = new StoredShard(new ShardLimits(1 << 20, 10, 100, 3, 4_000));

    @Test
    void shouldAssignAllPartitionsToEveryMemberAndWriteNothingForAHeartbeat() {
        ShareHeartbeat.Response first = stored.heartbeat("a", 0, "jobs", "absent");
        ShareHeartbeat.Response second = stored.heartbeat("b", 0, "jobs");
        ShareGroupDescription before = stored.shard.describe(MAIL);
        stored.failOver();

        ShareDecision<ShareHeartbeat.Response> beat = stored.shard.heartbeat(
                new ShareHeartbeat(MAIL, "a", first.memberEpoch(), "client", "host", "", null), stored.nowMillis);

        assertThat(first.assignment()).isEqualTo(ALL_JOBS);
        assertThat(second.assignment()).isEqualTo(ALL_JOBS);
        assertThat(beat.rows()).isEmpty();
        assertThat(beat.result()).isEqualTo(new ShareHeartbeat.Response(1, 5_000, List.of("absent", "jobs"), null));
        assertThat(stored.shard.describe(MAIL)).isEqualTo(before);
    }

    @Test
    void shouldRepeatAChangedAssignmentUntilTheMemberSendsItsEpoch() {
        int joined = stored.heartbeat("a", 0, "jobs", "later").memberEpoch();
        var later = new TopicShape(new TopicId(new UUID(2, 2)), "later", 1);
        stored.commit(stored.shard.onTopics(List.of(JOBS, later), Set.of()));

        ShareHeartbeat.Response lost = stored.heartbeat("a", joined);

        assertThat(lost.assignment()).isEqualTo(Map.of(JOBS.id(), 2, later.id(), 1));
        assertThat(stored.heartbeat("a", joined)).isEqualTo(lost);
        assertThat(stored.heartbeat("a", lost.memberEpoch()).assignment()).isNull();
        assertThat(stored.shard.describe(MAIL).startOffsets()).isEqualTo(Map.of(new PartitionId(later.id(), 0), 0L));
    }

    @Test
    void shouldFenceOtherEpochsAndForgetAMemberThatLeft() {
        int first = stored.heartbeat("a", 0, "jobs").memberEpoch();
        int second = stored.heartbeat("a", first, "other").memberEpoch();
        int third = stored.heartbeat("a", second, "jobs").memberEpoch();

        assertRefused(ShareError.FENCED_MEMBER, () -> stored.heartbeat("a", first));
        assertRefused(ShareError.FENCED_MEMBER, () -> stored.heartbeat("a", third + 1));
        assertThat(stored.heartbeat("a", -1).memberEpoch()).isEqualTo(-1);
        stored.failOver();
        assertRefused(ShareError.UNKNOWN_MEMBER, () -> stored.heartbeat("a", third));
    }

    @Test
    void shouldEndSessionsWithoutCountingAFailoverOrAPause() {
        int epoch = stored.heartbeat("a", 0, "jobs").memberEpoch();
        stored.heartbeat("b", 0, "jobs");
        stored.pass(40);
        stored.failOver();
        stored.nowMillis += 600_000;
        stored.pass(40);
        assertThat(members()).containsExactly("a", "b");

        stored.heartbeat("a", epoch);
        stored.pass(6);
        stored.failOver();

        assertThat(members()).containsExactly("a");
    }

    @Test
    void shouldLimitMembersButLetAKnownOneJoinAgain() {
        stored.heartbeat("a", 0, "jobs");
        stored.heartbeat("b", 0, "jobs");
        int epoch = stored.heartbeat("c", 0, "jobs").memberEpoch();
        stored.failOver();
        String[] large =
                IntStream.range(0, 5).mapToObj(n -> n + "t".repeat(200)).toArray(String[]::new);

        assertRefused(ShareError.LIMIT_REACHED, () -> stored.heartbeat("d", 0, "jobs"));
        assertRefused(ShareError.LIMIT_REACHED, () -> stored.heartbeat("c", epoch, large));
        assertThat(stored.heartbeat("a", 0, "jobs").assignment()).isEqualTo(ALL_JOBS);
        stored.heartbeat("b", -1);
        assertThat(stored.heartbeat("c", epoch, large).topics()).hasSize(5);
    }

    @Test
    void shouldStoreNothingForAnInvalidHeartbeat() {
        String[] tooMany = IntStream.range(0, 1_001).mapToObj(n -> "t" + n).toArray(String[]::new);

        assertRefused(ShareError.INVALID_REQUEST, () -> stored.heartbeat("", 0, "jobs"));
        assertRefused(ShareError.INVALID_REQUEST, () -> stored.heartbeat("m".repeat(250), 0, "jobs"));
        assertRefused(ShareError.INVALID_REQUEST, () -> stored.heartbeat("a", 0));
        assertRefused(ShareError.INVALID_REQUEST, () -> stored.heartbeat("a", -2, "jobs"));
        assertRefused(ShareError.INVALID_REQUEST, () -> stored.heartbeat("a", 0, "t".repeat(250)));
        assertRefused(ShareError.INVALID_REQUEST, () -> stored.heartbeat("a", 0, tooMany));
        assertRefused(ShareError.UNKNOWN_MEMBER, () -> stored.heartbeat("a", 4));
        stored.pass(1);

        assertThat(stored.rows).isEmpty();
    }

    private List<String> members() {
        return stored.shard.describe(MAIL).members().stream()
                .map(ShareGroupDescription.Member::id)
                .toList();
    }
}

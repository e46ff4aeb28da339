package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.command.GrowthTerms.Kind;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.planning.AlterationPlan;
import io.thalweg.metadata.planning.AlterationPlanner;
import io.thalweg.metadata.planning.AlterationRequest;
import io.thalweg.proto.v1.DescribePartitionsResponse;
import io.thalweg.proto.v1.KeySample;
import io.thalweg.proto.v1.PartitionPositions;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The growth of a topic with two partitions, whose leader sends the queued responses and is then unreachable. */
final class GrowthGuardTest {
    private final Deque<PartitionPositions.Builder> responses = new ArrayDeque<>();
    private int level = FeatureLevel.SUPPORTED;
    private String clientId = "";
    private KeyMark mark = KeyMark.UNKNOWN;
    private int from = 2;
    private int to = 5;

    private Kind grow(Map<String, String> config, boolean force) {
        var metadata = new LaggingMetadata(3, level);
        Command.CreateTopic one = metadata.creation("t");
        var replicas = Collections.nCopies(from, one.replicas().getFirst());
        metadata.elsewhere(new Command.CreateTopic(one.topic(), "t", false, Map.of(), replicas));
        if (level >= FeatureLevel.KEY_ORDER && mark != KeyMark.KEYLESS) {
            metadata.elsewhere(new Command.ChangeGrowth(one.topic(), new GrowthChange.Mark(true)));
            metadata.elsewhere(new Command.ChangeGrowth(one.topic(), new GrowthChange.Mark(mark == KeyMark.KEYED)));
        }
        metadata.catchUp();
        var plan = (AlterationPlan.Planned)
                AlterationPlanner.plan(metadata.image(), new AlterationRequest("t", config, Set.of(), to), 1);
        LeaderAsker leader = (_, _) -> responses.isEmpty()
                ? CompletableFuture.failedFuture(new IllegalStateException("unreachable"))
                : CompletableFuture.completedFuture(DescribePartitionsResponse.newBuilder()
                        .addPositions(responses.element())
                        .addPositions(responses.remove().setPartition(1))
                        .build());
        return new GrowthGuard(metadata.view, leader, Runnable::run, clientId)
                .terms(plan, force)
                .join()
                .kind();
    }

    private void respond(KeySample sample, long logEnd) {
        responses.add(PartitionPositions.newBuilder().setKeys(sample).setLogEnd(logEnd));
    }

    @Test
    void shouldNeedNoSampleForAMarkedTopic() {
        mark = KeyMark.KEYLESS;
        assertThat(grow(Map.of(), false)).isEqualTo(Kind.KEYLESS);
        mark = KeyMark.KEYED;
        to = 6;
        assertThat(grow(Map.of(), false)).isEqualTo(Kind.FENCED);
        assertThat(grow(Map.of("key.order", "none"), false)).isEqualTo(Kind.PLAIN);
    }

    @Test
    void shouldSplitAnUnmarkedTopicUnlessItHasNoKeys() {
        to = 4;
        assertThat(grow(Map.of(), false)).isEqualTo(Kind.FENCED);
        respond(KeySample.KEY_SAMPLE_NO_KEYS, 9);
        assertThat(grow(Map.of(), false)).isEqualTo(Kind.KEYLESS);
    }

    @Test
    void shouldNameTheNearestMultiples() {
        mark = KeyMark.KEYED;
        respond(KeySample.KEY_SAMPLE_KEYS, 1);
        assertThatThrownBy(() -> grow(Map.of(), false)).hasMessageContainingAll("such as 4 or 6.", "key.order=none");
        from = 4;
        respond(KeySample.KEY_SAMPLE_KEYS, 1);
        assertThatThrownBy(() -> grow(Map.of(), false)).hasMessageContaining("such as 8.");
    }

    @Test
    void shouldNotSplitACompactedTopicWithoutAnIndex() {
        mark = KeyMark.KEYED;
        to = 4;
        respond(KeySample.KEY_SAMPLE_KEYS, 1);
        assertThatThrownBy(() -> grow(Map.of("cleanup.policy", "compact"), false))
                .hasMessageContainingAll("is compacted", "key.index=true");
    }

    @Test
    void shouldRejectWhileTheLeaderIsSilent() {
        assertThatThrownBy(() -> grow(Map.of(), false))
                .hasMessageContainingAll("partition 0", "thalweg topic copy", "key.order=none");
    }

    @Test
    void shouldAskAgainALeaderThatCannotTellYet() {
        respond(KeySample.KEY_SAMPLE_UNSPECIFIED, 0);
        respond(KeySample.KEY_SAMPLE_NO_KEYS, 9);

        assertThat(grow(Map.of(), false)).isEqualTo(Kind.KEYLESS);
    }

    @Test
    void shouldRejectALogThatWasReadOnlyInPart() {
        respond(KeySample.KEY_SAMPLE_NO_KEYS_IN_PART, 9);

        assertThatThrownBy(() -> grow(Map.of(), false)).hasMessageContainingAll("too large", "key.order=none");
    }

    @Test
    void shouldAcceptOnlyAnEmptyLogFromALeaderOfThePreviousRelease() {
        level = FeatureLevel.OLDEST_SERVED;

        respond(KeySample.KEY_SAMPLE_UNSPECIFIED, 0);
        assertThat(grow(Map.of(), false)).isEqualTo(Kind.PLAIN);
        respond(KeySample.KEY_SAMPLE_UNSPECIFIED, 1);
        assertThatThrownBy(() -> grow(Map.of(), false)).hasMessageContainingAll("upgraded", "--force");
    }

    @Test
    void shouldLetForceWaiveTheOrderOnlyWhileTheSettingIsUnavailable() {
        respond(KeySample.KEY_SAMPLE_KEYS, 1);
        assertThatThrownBy(() -> grow(Map.of(), true)).hasMessageContaining("has records with keys");

        level = FeatureLevel.OLDEST_SERVED;
        assertThat(grow(Map.of(), true)).isEqualTo(Kind.PLAIN);
    }

    @Test
    void shouldStoreTheWaiverOnlyAtItsFeatureLevel() {
        var metadata = new LaggingMetadata(3, FeatureLevel.OLDEST_SERVED);
        metadata.elsewhere(metadata.creation("t"));
        var waiver = new AlterationRequest("t", Map.of("key.order", "none"), Set.of(), 2);

        assertThat(AlterationPlanner.plan(metadata.image(), waiver, 1))
                .isInstanceOf(AlterationPlan.Refused.class)
                .asString()
                .contains("key.order", "level 7");
        assertThat(grow(waiver.config(), false)).isEqualTo(Kind.PLAIN);
    }

    @Test
    void shouldRejectRecordsWithoutKeysInATopicThatBecomesCompacted() {
        respond(KeySample.KEY_SAMPLE_NO_KEYS, 1);

        assertThatThrownBy(() -> grow(Map.of("cleanup.policy", "compact"), false))
                .hasMessageContaining("is compacted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"thalweg-cli-mirror", "thalweg-cli-restore"})
    void shouldLetACopyFollowItsSource(String id) {
        clientId = id;
        respond(KeySample.KEY_SAMPLE_KEYS, 1);

        assertThat(grow(Map.of(), false)).isEqualTo(Kind.PLAIN);
    }
}

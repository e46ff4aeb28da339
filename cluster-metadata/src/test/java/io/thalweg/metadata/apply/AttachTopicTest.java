package io.thalweg.metadata.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.TierSourceCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierOrigin;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.TopicLimits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The second of two partitions inherits the offsets 15 to 59. */
final class AttachTopicTest {
    private static final TopicId TOPIC = new TopicId(new UUID(8, 8));
    private static final TierRoot ROOT = TierFixture.uploaded(TierFixture.uploaded(TierRoot.NONE, 10, 50), 50, 60);

    private final ClusterFixture cluster = AccessFixture.withBrokers(1, FeatureLevel.ATTACHED_TOPICS);

    @Test
    void shouldCreateNothingUnlessTheTopicCanBeAttached() {
        Command valid = attach(source(1), "delete", 2);
        assertThat(AccessFixture.withBrokers(1, FeatureLevel.TIERING).reject(valid))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        assertThat(cluster.reject(valid)).isEqualTo(RejectionReason.INVALID_CONFIG);
        cluster.accept(TierFixture.ENABLE);
        assertThat(cluster.reject(attach(source(1), "compact", 2))).isEqualTo(RejectionReason.INVALID_CONFIG);
        assertThat(cluster.reject(attach(source(2), "delete", 2))).isEqualTo(RejectionReason.INVALID_CONFIG);

        Partition existing = cluster.createTopic("restored", 1, 1);

        assertThat(cluster.reject(valid)).isEqualTo(RejectionReason.TOPIC_EXISTS);
        assertThat(cluster.image().partitions()).containsExactly(existing);
    }

    @Test
    void shouldNotAttachAnIndexedTopic() {
        ClusterFixture upgraded = AccessFixture.withBrokers(1, FeatureLevel.KEY_INDEX);
        upgraded.accept(TierFixture.ENABLE);

        assertThat(upgraded.reject(attach(source(1), "key.index", "true", 2)))
                .isEqualTo(RejectionReason.INVALID_CONFIG);
        upgraded.accept(attach(source(1), "key.index", "false", 2));
    }

    @Test
    void shouldAcceptOnlyProgressOfTheInheritance() {
        cluster.accept(TierFixture.ENABLE);
        cluster.accept(attach(source(1), "delete", 2));
        Inheritance inherited = partition().tier().inheritance();
        assertThat(partition().trimmedTo()).isEqualTo(15);
        assertThat(inherited.originsOf(10, 1))
                .map(TierOrigin::location)
                .containsExactly(source(1).location());

        propose(inherited.adopted(50));
        propose(inherited);
        propose(Inheritance.NONE);
        cluster.accept(attach(source(1), "delete", 2));

        assertThat(partition().tier().inheritance()).isEqualTo(new Inheritance(60, 50, inherited.origins()));
        assertThat(partition().tier().emptied().inheritance()).isEqualTo(new Inheritance(60, 60, List.of()));
    }

    @Test
    void shouldInheritADeliberateTrimOnlyAtALevelThatStoresIt() {
        cluster.accept(TierFixture.ENABLE);
        Partition trimmed =
                cluster.createTopic("original", 1, 1).tiered(ROOT, 15).trimmed(12, 12);
        TierSource source = TierSource.of(source(0).location(), new UUID(9, 9), List.of(trimmed));

        cluster.accept(attach(source.atLevel(FeatureLevel.REQUESTED_TRIMS), "delete", 1));

        assertThat(cluster.image().partition(new PartitionId(TOPIC, 0)))
                .returns(15L, Partition::trimmedTo)
                .returns(12L, Partition::deliberateTrim);
        assertThat(source.atLevel(FeatureLevel.REQUESTED_TRIMS - 1).logs())
                .containsExactly(new TierSource.Log(0, trimmed.uid(), ROOT, 15, 0));
    }

    @Test
    void shouldFitTheLargestTopicIntoOneCommand() {
        TierSource fitting = TierSourceCodec.fitting(
                source(IntStream.range(0, TopicLimits.MAX_PARTITIONS).toArray()));

        assertThat(TierSourceCodec.decode(TierSourceCodec.encode(fitting)).logs())
                .hasSizeGreaterThan(2_500);
        assertThat(CommandCodec.encode(attach(fitting, "delete", TopicLimits.MAX_PARTITIONS)).length)
                .isLessThan(900 << 10);
    }

    private void propose(Inheritance next) {
        TierRoot root = partition().tier().unchanged().inheriting(next);
        cluster.accept(CommandCodec.decode(
                CommandCodec.encode(TierFixture.advance(cluster.identity(1), partition(), root, 0))));
    }

    private Partition partition() {
        return Objects.requireNonNull(cluster.image().partition(new PartitionId(TOPIC, 1)));
    }

    private static TierSource source(int... indexes) {
        return new TierSource(
                new TierLocation("s3://old/path", "http://127.0.0.1:9", "region", "OLD_"),
                new UUID(9, 9),
                IntStream.of(indexes)
                        .mapToObj(index -> new TierSource.Log(index, new PartitionUid(index + 7), ROOT, 15))
                        .toList());
    }

    private static Command attach(TierSource source, String policy, int partitions) {
        return attach(source, "cleanup.policy", policy, partitions);
    }

    private static Command attach(TierSource source, String setting, String value, int partitions) {
        var topic = new Command.CreateTopic(
                TOPIC,
                "restored",
                false,
                Map.of(setting, value, "min.insync.replicas", "1"),
                Collections.nCopies(partitions, List.of(new BrokerId(1))));
        return CommandCodec.decode(CommandCodec.encode(new TierChange.Attach(topic, source).command()));
    }
}

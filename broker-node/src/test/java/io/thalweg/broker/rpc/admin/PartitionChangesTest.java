package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class PartitionChangesTest {
    private final LaggingMetadata metadata = new LaggingMetadata(3);

    private BrokerIdentity broker(int id) {
        return Objects.requireNonNull(metadata.image().broker(new BrokerId(id))).identity();
    }

    /** What each broker writes when these die, one after the other. */
    private List<String> linesAfterTheDeathOf(int... dead) {
        ClusterImage before = metadata.image();
        for (int id : dead) {
            metadata.elsewhere(new Command.FenceBrokers(List.of(broker(id))));
        }
        List<String> lines = new ArrayList<>();
        for (int self = 1; self <= 3; self++) {
            PartitionChanges changes = new PartitionChanges(new BrokerId(self));
            for (Partition partition : before.partitions()) {
                changes.add(before, metadata.image(), partition.uid());
            }
            for (String line : changes.take()) {
                lines.add(self + ": " + line);
            }
        }
        return lines;
    }

    @Test
    void shouldTellANewLeaderOnceByTopicName() {
        metadata.elsewhere(metadata.creation("orders"));

        assertThat(linesAfterTheDeathOf(1))
                .containsExactly(
                        "2: Partition orders-0: led by this broker instead of broker 1; in sync 2, 3 of 1, 2, 3");
    }

    @Test
    void shouldTellAnInSyncSetThatShrinks() {
        metadata.elsewhere(metadata.creation("orders"));

        assertThat(linesAfterTheDeathOf(3))
                .containsExactly("1: Partition orders-0: in sync 1, 2 of 1, 2, 3, previously 1, 2, 3");
    }

    @Test
    void shouldTellOfAPartitionWhoseReplicasAreAllDead() {
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(9, 9)),
                "single",
                false,
                Map.of("min.insync.replicas", "1"),
                List.of(List.of(new BrokerId(1)))));

        assertThat(linesAfterTheDeathOf(1))
                .singleElement()
                .asString()
                .startsWith("2: Partition single-0: has no leader");
    }

    @Test
    void shouldNameNoOtherLeaderWhereThereWasNone() {
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(9, 9)),
                "single",
                false,
                Map.of("min.insync.replicas", "1"),
                Collections.nCopies(20, List.of(new BrokerId(1)))));
        ClusterImage led = metadata.image();
        metadata.elsewhere(new Command.FenceBrokers(List.of(broker(1))));
        PartitionChanges changes = new PartitionChanges(new BrokerId(1));

        led.partitions().forEach(partition -> changes.add(metadata.image(), led, partition.uid()));

        assertThat(changes.take())
                .singleElement()
                .asString()
                .startsWith("20 partitions had no leader, and are led by this broker");
    }

    @Test
    void shouldTellManyInOneLine() {
        for (int topic = 0; topic < 500; topic++) {
            metadata.elsewhere(metadata.creation("t" + topic));
        }

        assertThat(linesAfterTheDeathOf(1))
                .singleElement()
                .satisfies(line -> assertThat(line)
                        .startsWith("2: 500 partitions changed their leader to this broker: t0-0, t1-0")
                        .endsWith("t9-0, ..."));
    }
}

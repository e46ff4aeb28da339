package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.KafkaBroker;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.compatibility.rig.Tool;
import io.thalweg.harness.ReleaseOnly;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The steps of docs/kafka-migration.md from a real Kafka to Thalweg, with the settings that the page prints. */
@ReleaseOnly("runs Kafka and MirrorMaker 2, which are outside programs")
@ExtendWith(SharedCluster.class)
final class MoveIT {
    private static final Pattern MIRROR_SETTINGS = Pattern.compile("(?s)(clusters = .*?)```");

    private final Cluster cluster;

    MoveIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldMoveRecordsPositionsAndProducers() {
        try (KafkaBroker kafka = new KafkaBroker()) {
            String old = kafka.bootstrap();
            Tool.TOPICS
                    .on(old, "--create --topic orders --partitions 1 --config retention.ms=86400000")
                    .run();
            produce(old, 0, 100);
            consume(old, "billing", 100);
            consume(old, "behind", 90);

            try (Running mirror = mirror(old)) {
                mirror.await("the records", () -> cluster.values("orders").size() == 100);
                List<ConsumerRecord<String, String>> copied = cluster.read("orders");
                mirror.await(
                        "the position of a group without lag",
                        () -> position("billing") == copied.get(99).offset() + 1);
                mirror.await("the position of a group with lag", () -> position("behind") >= 0);
                assertThat(position("behind"))
                        .isLessThanOrEqualTo(copied.get(90).offset());

                produce(old, 100, 120);
                assertThat(consume(cluster.bootstrap(), "billing", 20)).isEqualTo(numbers(100, 120));
                mirror.stop();
            }
        }
        produce(cluster.bootstrap(), 120, 130);

        assertThat(consume(cluster.bootstrap(), "billing", 10)).isEqualTo(numbers(120, 130));
        assertThat(cluster.values("orders")).isEqualTo(numbers(0, 130));
        assertThat(Tool.TOPICS.on(cluster, "--describe --topic orders").run()).contains("retention.ms=86400000");
    }

    private Running mirror(String old) {
        Matcher onThePage = MIRROR_SETTINGS.matcher(Scratch.read(Path.of("../../../docs/kafka-migration.md")));
        assertThat(onThePage.find()).isTrue();
        String settings = onThePage.group(1) + "\nold.bootstrap.servers = " + old + "\nnew.bootstrap.servers = "
                + cluster.bootstrap() + "\n";
        return Program.java(
                        Jars.classPath("connect", Jars.version("kafka-connect.version")),
                        "org.apache.kafka.connect.mirror.MirrorMaker")
                .with(Scratch.write("mirror.properties", settings), "--clusters", "new")
                .start();
    }

    private long position(String group) {
        CommittedOffset committed =
                cluster.admin().describeGroup(group).join().committed().get(new TopicPartition("orders", 0));
        return committed == null ? -1 : committed.offset();
    }

    private static void produce(String bootstrap, int from, int toExclusive) {
        Tool.CONSOLE_PRODUCER
                .on(bootstrap, "--topic orders")
                .reading(numbers(from, toExclusive))
                .run();
    }

    private static List<String> consume(String bootstrap, String group, int count) {
        return Tool.CONSOLE_CONSUMER
                .on(bootstrap, "--topic orders --group " + group + " --from-beginning --max-messages " + count)
                .run()
                .lines()
                .toList();
    }

    private static List<String> numbers(int from, int toExclusive) {
        return IntStream.range(from, toExclusive).mapToObj(Integer::toString).toList();
    }
}

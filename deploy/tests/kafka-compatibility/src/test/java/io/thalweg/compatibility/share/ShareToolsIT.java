package io.thalweg.compatibility.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.compatibility.rig.Tool;
import io.thalweg.harness.ReleaseOnly;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's command-line tools for share groups, and Spring Kafka's share listener. */
@ExtendWith(SharedCluster.class)
@ReleaseOnly("starts a JVM for each call")
final class ShareToolsIT {

    private final Cluster cluster;

    ShareToolsIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldConfigureReadDescribeResetAndDeleteAShareGroup() {
        cluster.createTopic("chores", 1);
        Tool.CONSOLE_PRODUCER
                .on(cluster, "--topic chores")
                .reading(List.of("one", "two", "three"))
                .run();
        String settings = "--entity-type groups --entity-name chores ";
        Tool.CONFIGS
                .on(
                        cluster,
                        settings
                                + "--alter --add-config share.auto.offset.reset=earliest,order=key,retry.backoff.ms=50")
                .run();
        assertThat(Tool.CONFIGS.on(cluster, "--entity-type groups --describe").run())
                .contains("chores", "order=key", "retry.backoff.ms=50")
                .doesNotContain("schedule");
        assertThat(Tool.CONFIGS
                        .on(cluster, settings + "--alter --add-config order=size")
                        .fail())
                .contains("InvalidConfigurationException", "order");

        assertThat(consume(3)).containsExactly("one", "two", "three");
        assertThat(groups("--list")).contains("chores");
        assertThat(groups("--describe --group chores")).contains("chores chores 0 3 0");

        groups("--reset-offsets --group chores --topic chores --to-earliest --execute");
        assertThat(groups("--describe --group chores")).contains("chores chores 0 0 3");
        assertThat(consume(3)).containsExactly("one", "two", "three");

        assertThat(groups("--delete-offsets --group chores --topic chores")).contains("chores Successful");
        groups("--delete --group chores");
        assertThat(groups("--list")).doesNotContain("chores");
    }

    private Stream<String> consume(int records) {
        return Tool.CONSOLE_SHARE_CONSUMER
                .on(cluster, "--topic chores --group chores --max-messages " + records)
                .run()
                .lines();
    }

    private List<String> groups(String arguments) {
        return Tool.rows(Tool.SHARE_GROUPS.on(cluster, arguments).run());
    }

    @Test
    void shouldRunTheVerifiableShareConsumerAndShowItAsAMember() {
        try (var group = new ShareGroup(cluster, "verified", 3);
                Running member = Tool.VERIFIABLE_SHARE_CONSUMER
                        .on(cluster, "--topic verified --group-id verified --verbose --acknowledgement-mode sync")
                        .start()) {
            group.write(IntStream.range(0, 500).mapToObj(Integer::toString).toList());

            member.await(
                    "all records",
                    () -> member.out()
                                    .lines()
                                    .filter(line -> line.contains("record_data"))
                                    .count()
                            == 500);
            group.awaitLag(0);
            // The tool prints an acknowledgement only after the broker has stored it.
            member.await("all acknowledgements", () -> acknowledged(member.out()) == 500);

            assertThat(member.out()).doesNotContain("\"success\":false");
            assertThat(groups("--describe --group verified --members")).anyMatch(row -> row.contains("verified:0,1,2"));
            assertThat(groups("--list --state")).contains("verified Stable");
        }
    }

    private static int acknowledged(String output) {
        return Pattern.compile("\"offsets_acknowledged\",\"count\":(\\d+),")
                .matcher(output)
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .sum();
    }

    @Test
    void shouldRunASpringKafkaShareListener() {
        try (var group = new ShareGroup(cluster, "spring-jobs", 3);
                Running application = Program.java(
                                Jars.classPath("spring", Jars.version("spring-boot4.version")),
                                "programs/spring/ShareApplication.java")
                        .with("--spring.kafka.bootstrap-servers=" + cluster.bootstrap(), "--logging.level.root=warn")
                        .start()) {
            List<String> values =
                    IntStream.range(0, 100).mapToObj(number -> number + "!").toList();
            group.write(values);

            application.await(
                    "all records", () -> application.out().lines().toList().containsAll(values));
            group.awaitLag(0);
        }
    }
}

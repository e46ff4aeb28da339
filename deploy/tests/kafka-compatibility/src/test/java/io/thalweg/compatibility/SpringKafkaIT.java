package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A Spring Boot application with Spring Kafka's {@code KafkaAdmin}, listener and template. */
@ReleaseOnly("runs Spring Kafka, an outside program")
@ExtendWith(SharedCluster.class)
final class SpringKafkaIT {
    private static final String TOPIC = "spring-orders";
    private static final String RESULT = "> ";

    private final Cluster cluster;

    SpringKafkaIT(Cluster cluster) {
        this.cluster = cluster;
    }

    /** {@code KafkaAdmin} has converged when the topic is described with exactly the declared values. */
    @Test
    void shouldConvergeOnTheDeclaredTopicAndResumeTheListenerAfterARedeployment() {
        List<String> created = run("--partitions=1 --compression=lz4 --segment=600000 oar sail");
        List<String> changed = run("--partitions=2 --compression=zstd --segment=900000 mast");

        List<Long> appended = cluster.read(TOPIC).stream()
                .map(ConsumerRecord::appendTimestamp)
                .toList();
        assertThat(appended).hasSize(3);
        assertThat(created)
                .containsExactly(
                        "listener 0=oar LogAppendTime " + appended.get(0),
                        "listener 1=sail LogAppendTime " + appended.get(1),
                        "template 0=oar LogAppendTime " + appended.get(0),
                        "setting compression.type=lz4",
                        "setting message.timestamp.type=LogAppendTime",
                        "setting segment.ms=600000");
        assertThat(changed)
                .containsExactly(
                        "listener 2=mast LogAppendTime " + appended.get(2),
                        "template 0=oar LogAppendTime " + appended.get(0),
                        "setting compression.type=zstd",
                        "setting message.timestamp.type=LogAppendTime",
                        "setting segment.ms=900000");
        assertThat(cluster.admin().describeTopic(TOPIC).join().partitions()).hasSize(2);
    }

    private List<String> run(String arguments) {
        String classPath = Jars.classPath("spring", Jars.version("spring-boot4.version"));
        return Program.java(classPath, "programs/spring/OrdersApplication.java")
                .with("--spring.kafka.bootstrap-servers=" + cluster.bootstrap())
                .line("--spring.kafka.admin.modify-topic-configs=true --spring.kafka.admin.fail-fast=true")
                .line("--spring.kafka.consumer.auto-offset-reset=earliest --logging.level.root=warn")
                .line(arguments)
                .run()
                .lines()
                .filter(line -> line.startsWith(RESULT))
                .map(line -> line.substring(RESULT.length()))
                .toList();
    }
}

package io.thalweg.compatibility.rig;

import io.thalweg.broker.net.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Apache Kafka itself: one node, broker and controller, on the loopback address. */
public final class KafkaBroker implements AutoCloseable {
    private final List<Integer> ports = FreePorts.find(2);
    private final Running process;

    public KafkaBroker() {
        this("");
    }

    /** @param furtherSettings lines of a properties file, which override the defaults */
    public KafkaBroker(String furtherSettings) {
        Path settings = Scratch.write(
                "kafka.properties",
                """
                process.roles=broker,controller
                node.id=1
                controller.quorum.voters=1@127.0.0.1:%2$d
                controller.listener.names=CONTROLLER
                listeners=PLAINTEXT://%1$s,CONTROLLER://127.0.0.1:%2$d
                log.dirs=%3$s
                offsets.topic.replication.factor=1
                offsets.topic.num.partitions=1
                group.initial.rebalance.delay.ms=0
                """.formatted(bootstrap(), ports.get(1), Scratch.path("kafka-" + Uuid.randomUuid())) + furtherSettings);
        String jars = Jars.classPath("server", Jars.version("kafka.version"));
        Program.java(jars, "kafka.tools.StorageTool")
                .with("format", "--cluster-id=" + Uuid.randomUuid(), "-c", settings)
                .run();
        process = Program.java(jars, "kafka.Kafka", "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info")
                .with(settings)
                .start();
        process.await("its start", () -> process.err().contains("Kafka Server started"));
    }

    public String bootstrap() {
        return "127.0.0.1:" + ports.get(0);
    }

    @Override
    public void close() {
        process.close();
    }
}

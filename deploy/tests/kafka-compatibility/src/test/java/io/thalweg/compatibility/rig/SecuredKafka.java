package io.thalweg.compatibility.rig;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * One node of Apache Kafka with transactions, an eager log cleaner and ACLs, which can be killed and started again. Its
 * plaintext listener serves everybody as a super user; the other requires TLS and SCRAM.
 */
public final class SecuredKafka implements AutoCloseable {
    /** The SCRAM user, who has no ACLs at first. */
    public static final String USER = "mirror";

    private static final String PASSWORD = "correct-horse-battery";

    private static final String SETTINGS = """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:%3$d
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://127.0.0.1:%1$d,SASL_SSL://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%3$d
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
            sasl.enabled.mechanisms=SCRAM-SHA-512
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=\
            org.apache.kafka.common.security.scram.ScramLoginModule required;
            ssl.keystore.type=PEM
            ssl.keystore.location=%5$s
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            log.dirs=%4$s
            log.retention.hours=720
            log.cleaner.backoff.ms=100
            log.cleaner.dedupe.buffer.size=4000000
            log.initial.task.delay.ms=0
            # After a SIGKILL, Kafka has forgotten each DeleteRecords since this checkpoint.
            log.flush.start.offset.checkpoint.interval.ms=500
            broker.heartbeat.interval.ms=500
            broker.session.timeout.ms=4000
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            group.initial.rebalance.delay.ms=0
            """;

    private final List<Integer> ports = FreePorts.find(3);
    private final String jars = Jars.classPath("server", Jars.version("kafka.version"));
    private final Path caFile;
    private final Path settings;
    private Running process;

    public SecuredKafka() {
        LocalAuthority ca = LocalAuthority.create("Kafka test CA");
        IssuedCertificate own = ca.issue(CertificateRequest.broker(List.of("127.0.0.1")));
        caFile = Scratch.write("secured-kafka-ca.pem", ca.certificatePem());
        Path keyStore = Scratch.write("secured-kafka.pem", own.keyPem() + own.certificatePem());
        settings = Scratch.write(
                "secured-kafka.properties",
                SETTINGS.formatted(ports.get(0), ports.get(1), ports.get(2), Scratch.path("secured-kafka"), keyStore));
        Program.java(jars, "kafka.tools.StorageTool")
                .with("format", "--cluster-id=" + Uuid.randomUuid(), "-c", settings)
                .with("--add-scram", "SCRAM-SHA-512=[name=" + USER + ",password=" + PASSWORD + "]")
                .run();
        process = start();
    }

    private Running start() {
        Running started = Program.java(
                        jars, "kafka.Kafka", "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info")
                .with(settings)
                .start();
        started.await("its start", () -> started.err().contains("Kafka Server started"));
        return started;
    }

    /** Ends it with SIGKILL, and waits until it has started again. */
    public void killAndRestart() {
        process.close();
        process = start();
    }

    public String bootstrap() {
        return "127.0.0.1:" + ports.get(0);
    }

    public String securedBootstrap() {
        return "127.0.0.1:" + ports.get(1);
    }

    /** Replaces the file names and credentials in a client properties file with those of {@link #USER}. */
    public Path login(String template) {
        String text = template.replace("kafka-ca.pem", caFile.toString()).replace("\"...\"", "\"" + PASSWORD + "\"");
        return Scratch.write("secured-kafka-client.properties", text);
    }

    @Override
    public void close() {
        process.close();
    }
}

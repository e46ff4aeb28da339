package io.thalweg.compatibility.differential;

import io.thalweg.compatibility.rig.KafkaBroker;
import io.thalweg.compatibility.rig.Running;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;

/** Apache Kafka, with defaults except for security, replication and delays that make responses depend on timing. */
final class KafkaServer extends Server {
    private static final String ADMIN_PASSWORD = "admin-password";

    private static final String SETTINGS = """
            listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=PLAINTEXT
            sasl.mechanism.inter.broker.protocol=PLAIN
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
            listener.name.plaintext.plain.sasl.jaas.config=%1$s.plain.PlainLoginModule required \
            username="admin" password="%2$s" user_admin="%2$s" user_guest="%3$s";
            listener.name.plaintext.scram-sha-256.sasl.jaas.config=%1$s.scram.ScramLoginModule required;
            listener.name.plaintext.scram-sha-512.sasl.jaas.config=%1$s.scram.ScramLoginModule required;
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:admin;User:ANONYMOUS
            connection.failed.authentication.delay.ms=0
            controller.quorum.append.linger.ms=0
            controller.quorum.election.timeout.ms=3000
            controller.quorum.fetch.timeout.ms=6000
            controller.quorum.request.timeout.ms=6000
            auto.leader.rebalance.enable=false
            replica.fetch.wait.max.ms=200
            replica.fetch.backoff.ms=100
            log.cleaner.dedupe.buffer.size=4000000
            group.consumer.assignment.interval.ms=0
            group.consumer.assignor.offload.enable=false
            group.share.assignment.interval.ms=0
            group.share.assignor.offload.enable=false
            share.coordinator.state.topic.replication.factor=%4$d
            share.coordinator.state.topic.min.isr=1
            share.coordinator.state.topic.num.partitions=1
            log.initial.task.delay.ms=3600000
            transaction.state.log.replication.factor=%4$d
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            offsets.topic.replication.factor=%4$d
            default.replication.factor=%4$d
            min.insync.replicas=%5$d
            """;

    private final List<KafkaBroker> brokers;

    /** Makes Kafka create its internal topics, so that a list of topics does not depend on the earlier scenarios. */
    KafkaServer(int size) {
        super(size);
        brokers = KafkaBroker.cluster(
                size,
                SETTINGS.formatted(
                                "org.apache.kafka.common.security", ADMIN_PASSWORD, GUEST_PASSWORD, size, size / 2 + 1)
                        + (size > 1 ? "broker.rack=" + RACK : ""));
        try (Connection connection = connect(ADMIN)) {
            awaitCoordinator(connection, CoordinatorType.GROUP, "any");
            awaitCoordinator(connection, CoordinatorType.TRANSACTION, "any");
            awaitCoordinator(connection, CoordinatorType.SHARE, "any:" + Uuid.ONE_UUID + ":0");
        }
    }

    private static void awaitCoordinator(Connection connection, CoordinatorType type, String key) {
        var request = new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key));
        Awaitility.await("a coordinator of type " + type)
                .pollInSameThread()
                .atMost(Running.LIMIT)
                .until(() -> connection
                                .call(request, 6, FindCoordinatorResponseData.class)
                                .coordinators()
                                .get(0)
                                .errorCode()
                        == 0);
    }

    @Override
    Socket openSocket(int broker) throws IOException {
        return new Socket(
                InetAddress.getLoopbackAddress(),
                Utils.getPort(brokers.get(broker - 1).bootstrap()));
    }

    @Override
    String adminPassword() {
        return ADMIN_PASSWORD;
    }

    /**
     * Kafka's controller responds before the brokers have applied a change. The first marker may be applied in one step
     * with the change, and be visible before that step has ended; the second cannot.
     */
    @Override
    void awaitMetadata() {
        awaitMarker();
        awaitMarker();
    }

    @Override
    void killProcess(int broker) {
        brokers.get(broker - 1).close();
    }

    @Override
    void stop() {
        brokers.forEach(KafkaBroker::close);
    }
}

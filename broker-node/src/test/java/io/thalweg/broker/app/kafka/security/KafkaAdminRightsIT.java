package io.thalweg.broker.app.kafka.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.app.kafka.RawKafka;
import io.thalweg.broker.app.kafka.RawSession;
import io.thalweg.broker.security.authentication.TestUsers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What Kafka's clients may do as a user with few rights. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaAdminRightsIT {

    private final SecuredKafka kafka;

    KafkaAdminRightsIT(@TempDir Path folder) throws Exception {
        kafka = new SecuredKafka(folder);
    }

    @AfterAll
    void stop() {
        kafka.close();
    }

    @Test
    void shouldLetAReaderChangeNothingAndSeeNoSettings() throws Exception {
        create("orders");
        TopicPartition partition = new TopicPartition("orders", 0);
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        ConfigResource loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");
        var edit = List.of(new AlterConfigOp(new ConfigEntry("retention.ms", ""), AlterConfigOp.OpType.DELETE));

        try (Admin reader = user("reader", AclOperation.READ, ResourceType.TOPIC, "orders")) {
            assertAllFail(
                    TopicAuthorizationException.class,
                    reader.createTopics(List.of(new NewTopic("more", 1, (short) 1)))
                            .all(),
                    reader.createPartitions(Map.of("orders", NewPartitions.increaseTo(2)))
                            .all(),
                    reader.deleteTopics(List.of("orders")).all(),
                    reader.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1)))
                            .all(),
                    reader.describeConfigs(List.of(topic)).all(),
                    reader.incrementalAlterConfigs(Map.of(topic, edit)).all());
            assertAllFail(
                    ClusterAuthorizationException.class,
                    reader.describeConfigs(List.of(broker)).all(),
                    reader.incrementalAlterConfigs(Map.of(broker, edit)).all(),
                    reader.describeConfigs(List.of(loggers)).all(),
                    reader.incrementalAlterConfigs(Map.of(loggers, edit)).all(),
                    reader.describeMetadataQuorum().quorumInfo(),
                    reader.describeLogDirs(List.of(1)).allDescriptions(),
                    reader.listPartitionReassignments().reassignments(),
                    reader.alterPartitionReassignments(Map.of(partition, Optional.empty()))
                            .all(),
                    reader.electLeaders(ElectionType.PREFERRED, null).all());
            assertThat(reader.describeCluster().nodes().get()).hasSize(1);
        }
    }

    @Test
    void shouldNotTellTheNameOfATopicThatTheUserMayNotSee() throws Exception {
        Uuid id = create("hidden");

        try (Admin watcher = user("watcher", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster")) {
            assertThatThrownBy(watcher.deleteTopics(TopicCollection.ofTopicIds(List.of(id)))
                            .all()::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class)
                    .hasMessageNotContaining("hidden");
            assertThat(watcher.describeLogDirs(List.of(1))
                            .allDescriptions()
                            .get()
                            .toString())
                    .doesNotContain("hidden");
        }
    }

    @Test
    void shouldCreateATopicWithoutShowingItsSettings() throws Exception {
        try (Admin creator = user("creator", AclOperation.CREATE, ResourceType.TOPIC, "own")) {
            var created = creator.createTopics(List.of(new NewTopic("own", 1, (short) 1)));

            created.all().get();
            assertAllFail(TopicAuthorizationException.class, created.config("own"));
        }
    }

    @Test
    void shouldKeepAFetchSessionToItsUserAndApplyChangedAcls() throws Exception {
        Uuid id = create("watched");
        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "watched", PatternType.LITERAL),
                new AccessControlEntry("User:owner", "*", AclOperation.READ, AclPermissionType.ALLOW));
        String token = kafka.user("owner");
        kafka.admin.createAcls(List.of(acl)).all().get();

        try (RawSession owner = new RawSession(kafka.rawWith(token), 17, "watched", id);
                RawSession other = new RawSession(kafka.rawWith(kafka.user("other")), 17, "watched", id)) {
            TestCluster.soon(() -> assertThat(owner.fetch(Map.of(0, 0))).containsExactly("0: end 0"));
            assertThat(other.fetch(owner.next(Map.of()))).containsExactly("FETCH_SESSION_ID_NOT_FOUND");
            assertThat(owner.fetch(Map.of())).isEmpty();

            kafka.admin.deleteAcls(List.of(acl.toFilter())).all().get();
            assertThat(owner.fetch(owner.waiting())).containsExactly("0: TOPIC_AUTHORIZATION_FAILED");

            kafka.admin.createAcls(List.of(acl)).all().get();
            assertThat(owner.fetch(Map.of())).containsExactly("0: end 0");
        }
    }

    @Test
    void shouldNotOpenAShareGroupsTopicsToAUserWhoMayUseOnlyTheGroup() throws Exception {
        var requests = new ShareRequests("payroll", "salaries", create("salaries"));
        try (RawKafka root = kafka.rawWith(TestUsers.ADMIN_SECRET);
                RawKafka clerk = kafka.rawWith(token("clerk", AclOperation.ALL, ResourceType.GROUP, "payroll"))) {
            TestCluster.soon(() -> assertThat(ApiWalk.errors(ApiWalk.ask(root, requests.reset(), 0)))
                    .isEmpty());
            assertThat(ApiWalk.errors(ApiWalk.ask(root, requests.join(), 1))).isEmpty();

            assertThat(List.of(
                            ApiWalk.ask(clerk, requests.join(), 1),
                            ApiWalk.ask(clerk, requests.fetch(), 2),
                            ApiWalk.ask(clerk, requests.accept(), 2),
                            ApiWalk.ask(clerk, requests.offsets(), 1),
                            ApiWalk.ask(clerk, requests.reset(), 0),
                            ApiWalk.ask(clerk, requests.deleteOffsets(), 0),
                            ApiWalk.ask(clerk, requests.set("errors.deadletterqueue.topic.name", "salaries"), 1)))
                    .map(ApiWalk::errors)
                    .containsOnly(Set.of(Errors.TOPIC_AUTHORIZATION_FAILED));
            for (ApiMessage request : List.of(requests.describe(), requests.allOffsets())) {
                assertThat(ApiWalk.ask(root, request, 1)).contains("salaries");
                assertThat(ApiWalk.ask(clerk, request, 1)).doesNotContain("salaries");
            }
        }
    }

    @Test
    void shouldAcceptShareAcknowledgementsOnAnyConnectionOfTheSameUser() throws Exception {
        var requests = new ShareRequests("mailers", "mails", create("mails"));
        try (var producer = kafka.cluster.producer(SecuredKafka.plain("admin", TestUsers.ADMIN_SECRET));
                RawKafka fetches = kafka.rawWith(TestUsers.ADMIN_SECRET);
                RawKafka acks = kafka.rawWith(TestUsers.ADMIN_SECRET);
                RawKafka other = kafka.rawWith(token("mailer", AclOperation.READ, ResourceType.GROUP, "mailers"))) {
            producer.send(new ProducerRecord<>("mails", null)).get();
            TestCluster.soon(() -> assertThat(ApiWalk.errors(ApiWalk.ask(acks, requests.reset(), 0)))
                    .isEmpty());
            assertThat(ApiWalk.errors(ApiWalk.ask(acks, requests.join(), 1))).isEmpty();
            TestCluster.soon(
                    () -> assertThat(ApiWalk.ask(fetches, requests.fetch(), 2)).contains("deliveryCount=1"));

            var accept = (ShareAcknowledgeRequestData) requests.accept();
            assertThat(ApiWalk.errors(ApiWalk.ask(other, accept, 2))).containsExactly(Errors.SHARE_SESSION_NOT_FOUND);
            assertThat(ApiWalk.errors(ApiWalk.ask(acks, accept, 2))).isEmpty();

            var partition =
                    accept.topics().iterator().next().partitions().iterator().next();
            partition.acknowledgementBatches().get(0).setFirstOffset(5).setLastOffset(5);
            String last = ApiWalk.ask(acks, accept.setShareSessionEpoch(-1), 2);
            assertThat(ApiWalk.errors(last)).containsExactly(Errors.INVALID_RECORD_STATE);
            assertThat(last).contains("leaderId=-1");
            assertThat(ApiWalk.errors(ApiWalk.ask(fetches, accept.setShareSessionEpoch(2), 2)))
                    .containsExactly(Errors.SHARE_SESSION_NOT_FOUND);
            assertThat(ApiWalk.ask(other, requests.fetch(), 2))
                    .as("a fetch of a forbidden topic")
                    .contains("leaderId=-1", "acquisitionLockTimeoutMs=30000");
        }
    }

    @Test
    void shouldLetAWorkerNeitherConfigureNorDeleteItsShareGroup() throws Exception {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "jobs");
        var edit = List.of(new AlterConfigOp(new ConfigEntry("order", "key"), AlterConfigOp.OpType.SET));

        try (Admin worker = user("worker", AclOperation.READ, ResourceType.GROUP, "jobs")) {
            assertAllFail(
                    GroupAuthorizationException.class,
                    worker.describeConfigs(List.of(group)).all(),
                    worker.incrementalAlterConfigs(Map.of(group, edit)).all(),
                    worker.deleteShareGroupOffsets("jobs", Set.of("orders")).all(),
                    worker.deleteShareGroups(List.of("jobs")).all());
        }
    }

    private Uuid create(String topic) throws Exception {
        return kafka.admin
                .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                .topicId(topic)
                .get();
    }

    private Admin user(String name, AclOperation operation, ResourceType type, String resource) throws Exception {
        return kafka.cluster.admin(SecuredKafka.plain(name, token(name, operation, type, resource)));
    }

    private String token(String name, AclOperation operation, ResourceType type, String resource) throws Exception {
        String token = kafka.user(name);
        AclBinding rule = new AclBinding(
                new ResourcePattern(type, resource, PatternType.LITERAL),
                new AccessControlEntry("User:" + name, "*", operation, AclPermissionType.ALLOW));
        kafka.admin.createAcls(List.of(rule)).all().get();
        return token;
    }

    private static void assertAllFail(Class<? extends Throwable> refusal, KafkaFuture<?>... answers) {
        for (int at = 0; at < answers.length; at++) {
            assertThatThrownBy(answers[at]::get, "call %d", at).hasCauseInstanceOf(refusal);
        }
    }
}

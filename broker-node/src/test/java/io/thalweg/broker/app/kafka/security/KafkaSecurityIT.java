package io.thalweg.broker.app.kafka.security;

import static io.thalweg.broker.app.TestCluster.soon;
import static io.thalweg.broker.app.kafka.security.ApiWalk.SECRET;
import static io.thalweg.broker.app.kafka.security.SecuredKafka.bearer;
import static io.thalweg.broker.app.kafka.security.SecuredKafka.plain;
import static io.thalweg.broker.app.kafka.security.SecuredKafka.scram;
import static io.thalweg.broker.app.kafka.security.SecuredKafka.with;
import static io.thalweg.broker.net.certificate.TestCertificates.OURS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.app.kafka.RawKafka;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.TestCertificates;
import io.thalweg.broker.net.certificate.TlsProbe;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import io.thalweg.proto.v1.ListQuotasRequest;
import io.thalweg.proto.v1.ListRulesRequest;
import io.thalweg.proto.v1.RevokeTokenRequest;
import io.thalweg.proto.v1.SetQuotaRequest;
import io.thalweg.proto.v1.UserQuota;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's own clients, and bare connections, at the Kafka port of a secured broker. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaSecurityIT {

    private static final long FAR_SECONDS = 100_000_000_000L;

    private final SecuredKafka kafka;
    private final Admin admin;

    KafkaSecurityIT(@TempDir Path folder) throws Exception {
        kafka = new SecuredKafka(folder);
        admin = kafka.admin;
    }

    @AfterAll
    void stop() {
        kafka.close();
    }

    private static AclBinding allow(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static AclBindingFilter rulesOf(String user) {
        return new AclBindingFilter(
                ResourcePatternFilter.ANY,
                new AccessControlEntryFilter("User:" + user, null, AclOperation.ANY, AclPermissionType.ANY));
    }

    private static UserScramCredentialUpsertion password(String user, ScramMechanism mechanism, String password) {
        return new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, 4_096), password);
    }

    private void alter(UserScramCredentialAlteration change) throws Exception {
        admin.alterUserScramCredentials(List.of(change)).all().get();
    }

    private void send(String[] settings, String topic, String value) throws Exception {
        try (var producer = kafka.cluster.producer(settings)) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    private static void assertServed(RawKafka raw) {
        assertThat(raw.ask(new MetadataRequestData(), 12, MetadataResponseData.class)
                        .clusterId())
                .isNotNull();
    }

    @Test
    void shouldKnowUsersByEveryMechanismAndHoldThemToTheirRules() throws Exception {
        String token = kafka.user("ann");
        alter(password("ann", ScramMechanism.SCRAM_SHA_256, "pen cil"));
        alter(password("ann", ScramMechanism.SCRAM_SHA_512, "pen cil"));
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
        admin.createAcls(List.of(
                        allow("ann", AclOperation.WRITE, ResourceType.TOPIC, "orders"),
                        allow(TestIssuer.USER, AclOperation.ALL, ResourceType.TOPIC, "orders"),
                        allow(TestIssuer.USER, AclOperation.READ, ResourceType.GROUP, "shop")))
                .all()
                .get();
        String[] certificate = SecuredKafka.certificate(OURS.issue(CertificateRequest.client("ann")));
        String[] jwt = bearer(TestIssuer.FIRST.token(FAR_SECONDS));
        List<String[]> clients = List.of(
                plain("ann", "pen cil"),
                plain("ann", token),
                scram(256, "ann", "pen cil"),
                scram(512, "ann", "pen cil"),
                jwt,
                certificate,
                with(certificate, "ssl.protocol", "TLSv1.2", "ssl.enabled.protocols", "TLSv1.2"));

        for (String[] client : clients) {
            // Longer than a frame may be before the log-in.
            send(client, "orders", "x".repeat(40_000));
        }

        List<String> read = new ArrayList<>();
        try (var consumer = kafka.cluster.consumer(with(jwt, "group.id", "shop", "group.protocol", "consumer"))) {
            consumer.subscribe(List.of("orders"));
            while (read.size() < clients.size()) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            }
        }
        assertThat(read).hasSameSizeAs(clients);
        assertThatThrownBy(() -> send(certificate, "other", "x")).hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void shouldRefuseEveryApiToAUserWithoutRightsAndToAnonymous() throws Exception {
        Uuid id = createSecrets();
        String token = kafka.user("stranger");
        List<String> before = view(id);

        assertRefused(() -> kafka.rawWith(token), id, false);
        assertRefused(() -> kafka.raw(null), id, true);

        assertThat(before).allMatch(answer -> answer.contains(SECRET));
        assertThat(view(id)).isEqualTo(before);
    }

    private static void assertRefused(Callable<RawKafka> connect, Uuid id, boolean anonymous) throws Exception {
        ApiWalk.assertRefused(connect, id, anonymous);
        var byId = List.of(
                new MetadataRequestData.MetadataRequestTopic().setName(null).setTopicId(id));
        var deleteById = List.of(new DeleteTopicsRequestData.DeleteTopicState().setTopicId(id));
        try (RawKafka raw = connect.call()) {
            assertThat(List.of(
                            ApiWalk.ask(raw, new MetadataRequestData().setTopics(null), 12),
                            ApiWalk.ask(raw, new MetadataRequestData().setTopics(byId), 12),
                            ApiWalk.ask(raw, new DeleteTopicsRequestData().setTopics(deleteById), 6)))
                    .noneMatch(answer -> answer.contains(SECRET));
        }
    }

    /** Returns the id of the topic. */
    private Uuid createSecrets() throws Exception {
        Uuid id = admin.createTopics(List.of(new NewTopic(SECRET, 1, (short) 1)))
                .topicId(SECRET)
                .get();
        send(plain("admin", TestUsers.ADMIN_SECRET), SECRET, "record");
        admin.alterConsumerGroupOffsets(SECRET, Map.of(new TopicPartition(SECRET, 0), new OffsetAndMetadata(2)))
                .all()
                .get();
        alter(password(SECRET, ScramMechanism.SCRAM_SHA_512, "pencil"));
        admin.createAcls(List.of(allow(SECRET, AclOperation.READ, ResourceType.TOPIC, SECRET)))
                .all()
                .get();
        return id;
    }

    /** What a super user sees of all that the walk could have changed. */
    private List<String> view(Uuid id) throws Exception {
        try (RawKafka root = kafka.rawWith(TestUsers.ADMIN_SECRET)) {
            return Stream.of(
                            ApiKeys.METADATA,
                            ApiKeys.LIST_OFFSETS,
                            ApiKeys.OFFSET_FETCH,
                            ApiKeys.LIST_GROUPS,
                            ApiKeys.DESCRIBE_ACLS,
                            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS)
                    .map(api -> ApiWalk.ask(
                            root, new RequestsAbout(SECRET, id, api.oldestVersion()).of(api), api.oldestVersion()))
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void shouldNotOpenAGroupsTopicsToWhoMayUseOnlyTheGroup(String group) throws Exception {
        String topic = "wages-" + group;
        Uuid id = admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                .topicId(topic)
                .get();
        admin.createAcls(List.of(allow("watcher", AclOperation.ALL, ResourceType.GROUP, group)))
                .all()
                .get();
        String[] asAdmin = plain("admin", TestUsers.ADMIN_SECRET);
        var certificate = OURS.issue(CertificateRequest.client("watcher"));
        try (var member = kafka.cluster.consumer(with(asAdmin, "group.id", group, "group.protocol", group));
                Admin watcher = kafka.cluster.admin(SecuredKafka.certificate(certificate));
                RawKafka raw = kafka.raw(certificate)) {
            member.subscribe(List.of(topic));
            while (member.assignment().isEmpty()) {
                member.poll(Duration.ofMillis(20));
            }
            member.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)));

            assertThat(admin.describeConsumerGroups(List.of(group)).all().get().toString())
                    .contains(topic);
            assertThat(watcher.describeConsumerGroups(List.of(group))
                            .all()
                            .get()
                            .toString())
                    .contains("memberId=")
                    .doesNotContain(topic);
            assertThat(ApiWalk.ask(raw, new RequestsAbout("", id, (short) 8).offsets(group), 8))
                    .doesNotContain(topic);
            var about = new RequestsAbout(topic, id, (short) 1);
            assertThat(List.of(
                            ApiWalk.ask(raw, about.offsets(group), 1),
                            ApiWalk.ask(raw, about.commit(group), 8),
                            ApiWalk.ask(raw, about.deleteOffset(group), 0),
                            ApiWalk.ask(raw, about.join(group), 1)))
                    .map(ApiWalk::errors)
                    .containsOnly(Set.of(Errors.TOPIC_AUTHORIZATION_FAILED));
        }
    }

    @Test
    void shouldTellClientsThatTheyAreNotLetIn() throws Exception {
        try (Admin wrong = kafka.cluster.admin(scram(512, "nobody", "guess"));
                Admin without = kafka.cluster.admin(SecuredKafka.anonymous())) {
            var listed = wrong.listTopics().names();
            var created = without.createTopics(List.of(new NewTopic("planted", 1, (short) 1)))
                    .all();

            assertThatThrownBy(listed::get)
                    .hasCauseInstanceOf(SaslAuthenticationException.class)
                    .hasMessageContaining("The credential is not valid");
            assertThatThrownBy(created::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class)
                    .hasMessageContaining("needs a credential");
        }
        assertThatThrownBy(() -> send(SecuredKafka.anonymous(), "planted", "x"))
                .hasMessageContaining("AuthorizationException");
    }

    @Test
    void shouldServeNeitherPlaintextNorABrokersCertificate() throws Exception {
        try (RawKafka plaintext = kafka.cluster.raw(1);
                RawKafka broker = kafka.raw(OURS.issue(TestCertificates.BROKER))) {
            plaintext.send(new ApiVersionsRequestData(), 0);

            assertThat(plaintext.awaitEnd()).isEmpty();
            assertThat(broker.ask(new MetadataRequestData(), 12, MetadataResponseData.class)
                            .clusterId())
                    .isNull();
        }
    }

    @Test
    void shouldResumeNoSessionOfTls12() throws Exception {
        TlsProbe client = new TlsProbe(OURS.issue(CertificateRequest.client("resuming")), "TLSv1.2");

        for (int count = 0; count < 2; count++) {
            try (RawKafka raw = new RawKafka(client.connect(kafka.cluster.port(1)))) {
                assertServed(raw);
            }
        }

        assertThat(client.fullHandshakes()).isEqualTo(2);
    }

    @Test
    void shouldEndAnIdleConnectionWhoseTokenIsRevoked() throws Exception {
        String token = kafka.user("leaving");
        try (RawKafka raw = kafka.rawWith(token)) {
            assertServed(raw);

            kafka.access()
                    .revokeToken(RevokeTokenRequest.newBuilder()
                            .setTokenId(token.split("_")[1])
                            .build());

            assertThat(raw.awaitEnd()).isEmpty();
        }
    }

    @Test
    void shouldCountIdleConnectionsTowardsTheQuota() throws Exception {
        String token = kafka.user("frugal");
        kafka.access()
                .setQuota(SetQuotaRequest.newBuilder()
                        .setQuota(UserQuota.newBuilder().setUser("frugal").setConnections(1))
                        .build());

        try (RawKafka first = kafka.rawWith(token);
                RawKafka second = kafka.raw(OURS.issue(CertificateRequest.client("frugal")))) {
            second.send(new MetadataRequestData(), 12);

            assertThat(second.awaitEnd()).isEmpty();
            assertServed(first);
        }
        soon(() -> kafka.rawWith(token).close());
    }

    @Test
    void shouldCreateListAndDeleteOurRules() throws Exception {
        List<AclBinding> many = IntStream.range(0, 1_100)
                .mapToObj(number -> allow("ruled", AclOperation.READ, ResourceType.TOPIC, "t" + number))
                .toList();
        AclBinding cluster = allow("ruled", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
        AclBinding denial = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "t7", PatternType.PREFIXED),
                new AccessControlEntry("User:ruled", "*", AclOperation.ALL, AclPermissionType.DENY));
        var aboutT7 = new AclBindingFilter(
                new ResourcePatternFilter(ResourceType.TOPIC, "t70", PatternType.MATCH),
                rulesOf("ruled").entryFilter());

        admin.createAcls(many).all().get();
        admin.createAcls(List.of(cluster, denial)).all().get();

        assertThat(admin.describeAcls(rulesOf("ruled")).values().get())
                .hasSize(1_102)
                .contains(cluster, denial);
        assertThat(admin.describeAcls(aboutT7).values().get()).containsOnly(many.get(70), denial);
        assertThat(admin.deleteAcls(List.of(aboutT7)).all().get()).containsOnly(many.get(70), denial);
        assertThat(admin.deleteAcls(List.of(rulesOf("ruled"))).all().get()).hasSize(1_100);
        assertThat(kafka.access()
                        .listRules(
                                ListRulesRequest.newBuilder().setUser("ruled").build())
                        .getRulesList())
                .isEmpty();
    }

    @Test
    void shouldCreateNoAclBesideADenialThatItCannotKeep() throws Exception {
        AclBinding allowed = allow("hosted", AclOperation.READ, ResourceType.TOPIC, "t");
        AclBinding byHost = new AclBinding(
                allowed.pattern(),
                new AccessControlEntry("User:hosted", "192.0.2.1", AclOperation.READ, AclPermissionType.DENY));

        var created = admin.createAcls(List.of(allowed, byHost));

        assertThatThrownBy(() ->
                        created.values().getOrDefault(byHost, created.all()).get())
                .hasMessageContaining("does not support host-based ACLs");
        assertThatThrownBy(() ->
                        created.values().getOrDefault(allowed, created.all()).get())
                .hasMessageContaining("Not created");
        assertThat(admin.describeAcls(rulesOf("hosted")).values().get()).isEmpty();
    }

    @Test
    void shouldRejectAnAclThatCanMatchNoTopicAndCreateTheOthers() throws Exception {
        AclBinding valid = allow("listed", AclOperation.READ, ResourceType.TOPIC, "payroll");
        AclBinding list = allow("listed", AclOperation.READ, ResourceType.TOPIC, "payroll,salaries");

        var created = admin.createAcls(List.of(valid, list));

        assertThatThrownBy(() -> created.all().get())
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("can match no topic");
        assertThat(admin.describeAcls(rulesOf("listed")).values().get()).containsOnly(valid);
    }

    @Test
    void shouldSetAndDeleteThePasswordOfEachMechanismByItself() throws Exception {
        alter(password("bob", ScramMechanism.SCRAM_SHA_256, "first"));
        var sha512 = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096);
        byte[] shortSalt = {1, 2, 3};
        alter(new UserScramCredentialUpsertion("bob", sha512, "second".getBytes(StandardCharsets.UTF_8), shortSalt));
        try (Admin bob = kafka.cluster.admin(scram(512, "bob", "second"))) {
            var withOperations = new DescribeClusterOptions().includeAuthorizedOperations(true);
            assertThat(bob.describeCluster(withOperations)
                            .authorizedOperations()
                            .get())
                    .isEmpty();
            assertThat(admin.describeCluster(withOperations)
                            .authorizedOperations()
                            .get())
                    .contains(AclOperation.CLUSTER_ACTION);
        }
        var both = admin.describeUserScramCredentials().description("bob").get();

        alter(new UserScramCredentialDeletion("bob", ScramMechanism.SCRAM_SHA_256));

        assertThat(both.credentialInfos()).hasSize(2);
        assertThat(admin.describeUserScramCredentials(List.of("bob"))
                        .description("bob")
                        .get()
                        .credentialInfos())
                .containsExactly(new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096));
        assertThatThrownBy(() -> alter(new UserScramCredentialDeletion("bob", ScramMechanism.SCRAM_SHA_256)))
                .hasCauseInstanceOf(ResourceNotFoundException.class);
        assertThatThrownBy(() -> alter(new UserScramCredentialUpsertion(
                        "bob", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 100), "weak")))
                .hasCauseInstanceOf(UnacceptableCredentialException.class);
    }

    @Test
    void shouldAnswerAUserWhoChangesItsOwnPasswordThoughThatEndsItsLogIn() throws Exception {
        alter(password("carl", ScramMechanism.SCRAM_SHA_256, "old"));

        try (Admin carl = kafka.cluster.admin(scram(256, "carl", "old"))) {
            carl.alterUserScramCredentials(List.of(password("carl", ScramMechanism.SCRAM_SHA_256, "new")))
                    .all()
                    .get();
        }

        try (Admin carl = kafka.cluster.admin(scram(256, "carl", "new"))) {
            assertThat(carl.describeCluster().clusterId().get()).isNotNull();
        }
    }

    @Test
    void shouldSetRatesOfUsersAndKeepTheirLimitOfConnections() throws Exception {
        var ours = UserQuota.newBuilder().setUser("rated").setConnections(7).setFetchBytesPerSecond(5);
        kafka.access().setQuota(SetQuotaRequest.newBuilder().setQuota(ours).build());
        var user = new ClientQuotaEntity(Map.of("user", "rated"));
        var everyone = new ClientQuotaEntity(Collections.singletonMap("user", null));

        setQuota(user, "producer_byte_rate", 1_000);
        setQuota(everyone, "consumer_byte_rate", 1e12);

        assertThat(admin.describeClientQuotas(ClientQuotaFilter.containsOnly(
                                List.of(ClientQuotaFilterComponent.ofEntityType("user"))))
                        .entities()
                        .get())
                .containsOnly(
                        Map.entry(user, Map.of("producer_byte_rate", 1_000.0, "consumer_byte_rate", 5.0)),
                        Map.entry(everyone, Map.of("consumer_byte_rate", 1e12)));
        assertThat(kafka.access()
                        .listQuotas(ListQuotasRequest.getDefaultInstance())
                        .getQuotasList())
                .contains(ours.setProduceBytesPerSecond(1_000).build());
        assertThatThrownBy(() -> setQuota(user, "request_percentage", 50))
                .hasCauseInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> setQuota(new ClientQuotaEntity(Map.of("ip", "::1")), "producer_byte_rate", 50))
                .hasMessageContaining("user and client-id");
    }

    private void setQuota(ClientQuotaEntity entity, String key, double value) throws Exception {
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
    }
}

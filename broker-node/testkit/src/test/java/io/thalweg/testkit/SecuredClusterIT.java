package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.AccessDecision;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.AccessStatus;
import io.thalweg.client.api.access.BrokerSecurity;
import io.thalweg.client.api.access.CreatedToken;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.TokenDescription;
import io.thalweg.client.api.access.UserDescription;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.group.GroupSummary;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client against real brokers that enforce. Each test has users and topics of its own. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SecuredClusterIT {

    private static final Duration LONG = Duration.ofMinutes(2);

    private final ThalwegCluster cluster = ThalwegCluster.builder()
            .brokers(2)
            .user("shop")
            .user(NewUser.named("alice").password("pässword"))
            .rules(
                    AccessRule.allow("shop", Operation.WRITE, Resource.topic("orders")),
                    AccessRule.allow("alice", Operation.READ, Resource.topicPrefix("ord")),
                    AccessRule.allow("*", Operation.READ, Resource.groupPrefix("open-")))
            .start();
    private final AccessAdmin access = cluster.client().access();

    @AfterAll
    void stop() {
        cluster.close();
    }

    private void createTopic(String name) {
        cluster.client()
                .admin()
                .createTopic(NewTopic.named(name).partitions(2).replicas(1))
                .join();
    }

    /** A user and a topic of that name; returns the rule that gives the one all rights on the other. */
    private List<AccessRule> createOwner(String name) {
        createTopic(name);
        access.createUser(NewUser.named(name)).join();
        return access.addRules(List.of(AccessRule.allow(name, Operation.ALL, Resource.topic(name))))
                .join();
    }

    private static ProducerBuilder<String, String> producer(ThalwegClient client) {
        return client.producer(Serdes.string(), Serdes.string());
    }

    private static Consumer<String, String> member(ThalwegClient client, String group) {
        return client.consumer(Serdes.string(), Serdes.string()).group(group).build();
    }

    private static List<String> readUntil(String last, Consumer<String, String> consumer) {
        List<String> values = new ArrayList<>();
        while (!values.contains(last) && !Thread.currentThread().isInterrupted()) {
            consumer.poll(LONG).forEach(record -> values.add(String.valueOf(record.value())));
        }
        return values;
    }

    @Test
    void shouldRequireAnAclForATransactionalIdButNoneForAnExactlyOnceListener() {
        createOwner("cashier");
        ThalwegClient client = cluster.client("cashier");
        var named = producer(client).transactional("cashier-1");
        var producer = producer(client).build();

        failure(ErrorReason.FORBIDDEN, () -> named.inTransaction(tx -> tx.send("cashier", "k", "denied")));
        producer.sendAndWait(ProducerRecord.of("cashier", "k", "order"));

        try (var reader = member(client, "open-receipts");
                var listener = client.listener(Serdes.string(), Serdes.string())
                        .group("open-cashier")
                        .topics("cashier")
                        .exactlyOnce()
                        .start((record, out) -> {
                            if ("order".equals(record.value())) {
                                out.send(producer, "cashier", "k", "receipt");
                            }
                        })) {
            reader.subscribe(List.of("cashier"));
            assertThat(readUntil("receipt", reader)).containsExactly("order", "receipt");
            assertThat(listener.health().problem()).isEmpty();
        }
    }

    @Test
    void shouldJudgeATokenOfTheMaximumLength() {
        var client = cluster.clientBuilder().credentials(Credentials.token("t".repeat(16 << 10)));

        failure(ErrorReason.UNAUTHENTICATED, () -> client.connect().close());
    }

    @Test
    void shouldNameAClientKeyThatTheBrokerDoesNotSupport(@TempDir Path directory) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp521r1"));
        Path certificate = directory.resolve("ann.crt");
        Path key = directory.resolve("ann.key");
        LocalAuthority.create("any")
                .issue(CertificateRequest.client("ann"), generator.generateKeyPair())
                .write(certificate, key);
        var client = cluster.clientBuilder()
                .credentials(Credentials.certificate(certificate, key))
                .connectTimeout(LONG);

        assertThat(failure(ErrorReason.TLS_FAILED, () -> client.connect().close())
                        .details())
                .containsEntry("cause", "unsupported_key");
    }

    @Test
    void shouldLetUsersDoWhatTheirRulesAllowAndNoMore() {
        createTopic("orders");
        try (ThalwegClient alice = cluster.clientBuilder()
                        .credentials(Credentials.password("alice", "pässword"))
                        .connect();
                Consumer<String, String> allowed = member(alice, "open-billing");
                Consumer<String, String> refused = member(alice, "closed")) {
            failure(
                    ErrorReason.FORBIDDEN,
                    () -> producer(alice).build().send("orders", "k", "forged").join());
            producer(cluster.client("shop"))
                    .build()
                    .send("orders", "k", "order")
                    .join();
            allowed.subscribe(List.of("orders"));
            refused.subscribe(List.of("orders"));

            failure(ErrorReason.FORBIDDEN, () -> refused.poll(LONG));
            assertThat(readUntil("order", allowed)).containsExactly("order");
            allowed.commit();
            assertThat(alice.admin().listGroups().join())
                    .extracting(GroupSummary::group)
                    .contains("open-billing");
            failure(ErrorReason.FORBIDDEN, () -> alice.access().listUsers().join());
        }
    }

    @Test
    void shouldStoreExactlyWhatItAcknowledgesWhileTheRightComesAndGoes() {
        List<AccessRule> right = createOwner("toggled");
        Producer<String, String> producer =
                producer(cluster.client("toggled")).batchSize(1024).build();
        Map<String, CompletableFuture<RecordMetadata>> sent = new LinkedHashMap<>();
        sent.put("first", producer.send("toggled", "k", "first"));
        producer.flush().join();
        for (int round = 0; round < 6; round++) {
            CompletableFuture<?> change = round % 2 == 0 ? access.removeRules(right) : access.addRules(right);
            for (boolean changed = false;
                    !changed;
                    producer.flush().exceptionally(_ -> null).join()) {
                changed = change.isDone();
                for (int i = 0; i < 20; i++) {
                    String value = sent.size() + " ".repeat(400);
                    sent.put(value, producer.send("toggled", "k", value));
                }
            }
        }
        // The producer may not have heard yet that it has the right again.
        sent.put(
                "last",
                CompletableFuture.completedFuture(await().ignoreException(RejectedException.class)
                        .until(
                                () -> producer.sendAndWait(ProducerRecord.of("toggled", "k", "last")),
                                Objects::nonNull)));

        assertThat(sent.values())
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .isNotEmpty()
                .allSatisfy(refused -> failure(ErrorReason.FORBIDDEN, refused::join));
        sent.values().removeIf(CompletableFuture::isCompletedExceptionally);
        try (Consumer<String, String> consumer = member(cluster.client(), "toggled")) {
            consumer.subscribe(List.of("toggled"));
            assertThat(readUntil("last", consumer)).isEqualTo(List.copyOf(sent.keySet()));
        }
    }

    @Test
    void shouldTellAMemberOfATopicThatItLosesAndGoOnWithTheOther() {
        createOwner("kept");
        createTopic("taken");
        List<AccessRule> right = access.addRules(
                        List.of(AccessRule.allow("kept", Operation.READ, Resource.topic("taken"))))
                .join();
        Producer<String, String> producer = producer(cluster.client()).build();
        try (Consumer<String, String> consumer = member(cluster.client("kept"), "open-kept")) {
            consumer.subscribe(List.of("kept", "taken"));
            producer.send("taken", "k", "before").join();
            readUntil("before", consumer);

            access.removeRules(right).join();

            assertThat(failure(ErrorReason.FORBIDDEN, () -> consumer.poll(LONG)).details())
                    .containsEntry("topic", "taken");
            await().pollInSameThread()
                    .ignoreException(RejectedException.class)
                    .until(() -> consumer.poll(Duration.ZERO).isEmpty()
                            && consumer.assignment().size() == 2);
            producer.send("kept", "k", "after").join();
            await().pollInSameThread()
                    .ignoreException(RejectedException.class)
                    .untilAsserted(
                            () -> assertThat(readUntil("after", consumer)).containsExactly("after"));
            consumer.commit();
        }
    }

    /** Not idempotent, so that a batch that is sent again would show. */
    @Test
    void shouldLoseNoRecordAndNoPartitionWhenItsTokenEnds() {
        createOwner("rotated");
        CreatedToken first = access.createToken(NewToken.of("rotated")).join();
        AtomicReference<String> token = new AtomicReference<>(first.token());
        AtomicInteger assignments = new AtomicInteger();
        try (ThalwegClient client = cluster.clientBuilder()
                        .credentials(Credentials.tokenSupplier(() -> Objects.requireNonNull(token.get())))
                        .connect();
                Consumer<String, String> consumer = member(client, "open-rotated")) {
            Producer<String, String> producer =
                    producer(client).idempotent(false).build();
            consumer.subscribe(List.of("rotated"), new RebalanceListener() {
                @Override
                public void onAssigned(Set<TopicPartition> partitions) {
                    assignments.incrementAndGet();
                }
            });
            producer.send("rotated", "k", "first").join();
            readUntil("first", consumer);
            token.set(access.createToken(NewToken.of("rotated")).join().token());

            CompletableFuture<Boolean> revoked = access.revokeToken(first.id());
            List<String> sent = new ArrayList<>();
            for (int after = 0; after < 20; after += revoked.isDone() ? 1 : 0) {
                sent.add("record-" + sent.size());
                producer.send("rotated", "k", sent.get(sent.size() - 1)).join();
            }

            assertThat(readUntil(sent.get(sent.size() - 1), consumer)).isEqualTo(sent);
            consumer.commit();
            assertThat(revoked).isCompletedWithValue(true);
            assertThat(assignments).hasValue(1);
        }
    }

    @Test
    void shouldTakeTheUserFromACertificate() {
        try (ThalwegClient client = cluster.clientBuilder()
                .credentials(cluster.certificate("carol"))
                .connect()) {
            Identity who = client.access().whoAmI().join();

            assertThat(who)
                    .isEqualTo(new Identity(
                            "carol", Identity.CredentialKind.CERTIFICATE, false, who.expires(), AccessMode.ENFORCE));
        }
    }

    @Test
    void shouldShowItsRenewedCertificateWhenTheOldOneIsRefused() throws Exception {
        Credentials old = cluster.certificate("retired");
        try (ThalwegClient client = cluster.clientBuilder().credentials(old).connect()) {
            List<Path> renewed = filesOf(cluster.certificate("renewed"));
            Files.copy(renewed.get(0), filesOf(old).get(0), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(renewed.get(1), filesOf(old).get(1), StandardCopyOption.REPLACE_EXISTING);

            access.createUser(NewUser.named("retired").disabled(true)).join();

            await().untilAsserted(() ->
                    assertThat(client.access().whoAmI().join().user()).isEqualTo("renewed"));
        }
    }

    private static List<Path> filesOf(Credentials credentials) {
        return credentials.dispatch(new Credentials.Handler<>() {
            @Override
            public List<Path> onToken(Supplier<String> token, Duration reuse) {
                return List.of();
            }

            @Override
            public List<Path> onPassword(String user, Supplier<String> password) {
                return List.of();
            }

            @Override
            public List<Path> onCertificate(Path certificate, Path key) {
                return List.of(certificate, key);
            }
        });
    }

    @Test
    void shouldSayWhyItIsNotLetIn(@TempDir Path folder) throws Exception {
        Path certificate = folder.resolve("crt");
        Path key = folder.resolve("key");
        LocalAuthority.create("other").issue(CertificateRequest.client("alice")).write(certificate, key);

        assertCause(ErrorReason.UNAUTHENTICATED, "missing", cluster.clientBuilder());
        assertCause(
                ErrorReason.TLS_FAILED, "tls_required", ThalwegClient.builder().bootstrap(cluster.bootstrap()));
        assertCause(
                ErrorReason.TLS_FAILED,
                "certificate_refused",
                cluster.clientBuilder().credentials(Credentials.certificate(certificate, key)));
    }

    private static void assertCause(ErrorReason reason, String cause, ThalwegClientBuilder client) {
        assertThat(failure(reason, client.connectTimeout(LONG)::connect).details())
                .containsEntry("cause", cause);
    }

    @Test
    void shouldPassOverABrokerWithABadCertificate() throws Exception {
        try (HandshakeServer bad = new HandshakeServer(
                        LocalAuthority.create("other").issue(CertificateRequest.broker(List.of())), "TLSv1.3");
                ThalwegClient client = ThalwegClient.builder()
                        .profile(cluster.profile("shop"))
                        .bootstrap(bad.address() + "," + cluster.bootstrap())
                        .connect()) {
            assertThat(client.access().whoAmI().join().user()).isEqualTo("shop");
        }
    }

    @Test
    void shouldAdministerAUser() {
        access.createUser(NewUser.named("dave")).join();
        access.setSuperUser("dave", true).join();
        CreatedToken token = access.createToken(NewToken.of("dave").lifetime(Duration.ofDays(1)))
                .join();
        access.setDisabled("dave", true).join();
        Quota quota = Quota.of("dave")
                .produceBytesPerSecond(1 << 20)
                .fetchBytesPerSecond(2 << 20)
                .connections(30);
        access.setQuota(quota).join();

        assertThat(access.listUsers().join()).contains(new UserDescription("dave", true, true, false, 1));
        assertThat(access.listTokens("dave").join())
                .extracting(TokenDescription::expires)
                .containsExactly(token.expires());
        assertThat(access.listQuotas().join()).contains(quota);
        assertThat(access.deleteUser("dave").join()).isTrue();
        failure(ErrorReason.USER_NOT_FOUND, () -> access.removePassword("dave").join());
    }

    @Test
    void shouldListRulesOfManyPagesAndNameTheDecidingOne() {
        List<AccessRule> rules = IntStream.range(0, 1_200)
                .mapToObj(i -> AccessRule.deny("erin", Operation.READ, Resource.topicPrefix(i + "-")))
                .toList();
        IntStream.of(0, 400, 800)
                .forEach(
                        from -> access.addRules(rules.subList(from, from + 400)).join());

        assertThat(Set.copyOf(access.listRules("erin").join())).isEqualTo(Set.copyOf(rules));
        assertThat(access.test("erin", Operation.READ, Resource.topic("7-up")).join())
                .isEqualTo(new AccessDecision(false, AccessDecision.DecidedBy.RULE, rules.get(7), AccessMode.ENFORCE));
    }

    @Test
    void shouldGatherTheStatusFromAllBrokers() {
        AccessStatus status = await().atMost(LONG)
                .until(() -> access.status().join(), told -> told.unreached().isEmpty());

        assertThat(status.brokers()).hasSize(2).allMatch(broker -> broker.tlsMode() == BrokerSecurity.TlsMode.REQUIRED);
    }

    private static ThalwegException failure(ErrorReason reason, Runnable call) {
        ThalwegException thrown = ThalwegException.from(catchThrowable(call::run));
        assertThat(thrown.reason()).as("%s", thrown).isEqualTo(reason);
        return thrown;
    }
}

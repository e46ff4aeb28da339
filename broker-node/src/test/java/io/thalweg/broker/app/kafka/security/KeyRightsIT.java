package io.thalweg.broker.app.kafka.security;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.thalweg.broker.app.RawClient;
import io.thalweg.broker.app.registry.RawHttp;
import io.thalweg.broker.app.registry.RecordsHttp;
import io.thalweg.broker.net.certificate.TlsProbe;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ErasureMarks;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.proto.v1.AccessRule;
import io.thalweg.proto.v1.ChangeRulesRequest;
import io.thalweg.proto.v1.CopyBatchesRequest;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.Operation;
import io.thalweg.proto.v1.PatternType;
import io.thalweg.proto.v1.Permission;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.Record;
import io.thalweg.proto.v1.ResourceType;
import io.thalweg.proto.v1.SetQuotaRequest;
import io.thalweg.proto.v1.UserQuota;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** ACLs and quotas of calls by key, over gRPC and HTTP, at the leader and at a broker that forwards them. */
final class KeyRightsIT {
    private static final String TOPIC = "accounts";
    private static final ByteString KEY = ByteString.copyFromUtf8("a");

    private static SecuredKafka brokers;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        brokers = new SecuredKafka(directory, 2);
        new RawClient(brokers.channel()).createTopic(TOPIC, 1, 1, Map.of("key.index", "true"));
        soon(() -> http(1, TestUsers.ADMIN_SECRET).post("topics/accounts/records?key=a", "secret", 200));
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    /** A conflict would reveal the key's version, so it must not precede the check. */
    @ParameterizedTest
    @CsvSource({
        "READ,       OK OK PERMISSION_DENIED,                               200 200 403 403",
        "WRITE,      PERMISSION_DENIED PERMISSION_DENIED PERMISSION_DENIED, 403 403 403 403",
        "READ-WRITE, OK OK ABORTED,                                         200 200 412 412"
    })
    void shouldRequireReadForALookupAndAlsoWriteForAnAppend(String operations, String codes, String statuses) {
        String token = user(operations, operations.split("-"));

        for (int broker = 1; broker <= 2; broker++) {
            assertThat(overGrpc(broker, token, TOPIC))
                    .map(text -> text.split(":", 2)[0])
                    .containsExactly(codes.split(" "));
            assertThat(overHttp(broker, token, TOPIC))
                    .map(text -> text.substring(0, 3))
                    .containsExactly(statuses.split(" "));
        }
    }

    @Test
    void shouldRequireDeleteToCopyAnErasureAndAuditIt() {
        var topic = new RawClient(brokers.channel()).metadata(TOPIC).getTopics(0);
        int leader = topic.getPartitions(0).getLeader();
        var admin = new RawClient(brokers.channel(leader, TestUsers.ADMIN_SECRET));
        var seed = new BatchSeed(0, 0, 0);
        var tombstone = new BatchBuilder(seed).add(PlainRecord.of(new byte[] {7}, null, 0));
        var copy = CopyBatchesRequest.newBuilder()
                .setTopicId(topic.getTopicId())
                .setSourceTopicId(ByteString.copyFrom(new byte[16]))
                .setExpectedLogEnd(admin.fetch(TOPIC, 0, 0).getHighWatermark())
                .setBatches(ByteString.copyFrom(
                        ErasureMarks.mark(tombstone.build(), seed).bytes()))
                .build();
        List<String> outcomes = new ArrayList<>();

        try (var trail = new AuditTrail()) {
            for (String operation : List.of("READ", "DELETE")) {
                String name = "copier-" + operation;
                allow(name, "ALTER", ResourceType.RESOURCE_TYPE_CLUSTER, "");
                var channel = brokers.channel(leader, user(name, "WRITE", operation));
                outcomes.add(outcome(
                        () -> ProduceServiceGrpc.newBlockingStub(channel).copyBatches(copy)));
            }

            assertThat(outcomes).map(text -> text.split(":", 2)[0]).containsExactly("PERMISSION_DENIED", "OK");
            soon(() -> assertThat(trail.lines())
                    .anyMatch(
                            line -> line.startsWith("copier-DELETE done CopyBatches") && line.contains("erasures=1")));
        }
    }

    @Test
    void shouldRequireReadForMoreKeys() {
        var request = LatestRequest.newBuilder().setTopic(TOPIC).setKey(KEY).addMoreKeys(KEY);
        var denied = KeyServiceGrpc.newBlockingStub(brokers.channel(1, user("many-denied", "WRITE")));
        var allowed = KeyServiceGrpc.newBlockingStub(brokers.channel(1, user("many-allowed", "READ")));

        assertThat(outcome(() -> denied.latest(request.build()))).startsWith("PERMISSION_DENIED");
        assertThat(allowed.latest(request.build()).getMoreResultsCount()).isEqualTo(1);
    }

    @Test
    void shouldNotRevealToAWriterWhetherAKeyExists() {
        RecordsHttp http = http(1, user("writer", "WRITE"));

        assertThat(Stream.of("a&ifAbsent=true", "a&ifLast=0", "a&ifLast=99", "new&ifAbsent=true", "new&ifLast=0")
                        .map(query -> http.post("topics/accounts/records?key=" + query, "1", 403))
                        .distinct())
                .hasSize(1);
        assertThat(http.get("topics/accounts/latest?key=new", 403))
                .isEqualTo(http.get("topics/accounts/latest?key=a", 403));
    }

    @Test
    void shouldNotRevealWhetherAForbiddenTopicExistsOrHasAnIndex() {
        new RawClient(brokers.channel()).createTopic("plain", 1, 1);
        String token = user("stranger");

        try (var trail = new AuditTrail()) {
            List<String> expected = overGrpc(1, token, TOPIC);
            assertThat(expected).allMatch(text -> text.startsWith("PERMISSION_DENIED"));
            for (String other : List.of("plain", "missing")) {
                assertThat(overGrpc(1, token, other))
                        .map(text -> text.replace(other, TOPIC))
                        .isEqualTo(expected);
                assertThat(overHttp(1, token, other))
                        .map(text -> text.replace(other, TOPIC))
                        .isEqualTo(overHttp(1, token, TOPIC));
            }
            soon(() -> assertThat(trail.lines())
                    .anyMatch(line -> line.startsWith("stranger refused Latest topic:accounts")));
        }
        assertThat(overHttp(1, "wrong", TOPIC)).allMatch(text -> text.startsWith("401"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldStoreNothingBeyondTheProduceQuota(int broker) {
        String name = "producer" + broker;
        RecordsHttp http = limited(broker, UserQuota.newBuilder().setUser(name).setProduceBytesPerSecond(1_024));
        String write = "topics/accounts/records?ifAbsent=true&key=" + name;

        http.post(write, "a".repeat(500_000), 200);
        http.fails(write + "-2", "b", 429, "quota");

        http.get("topics/accounts/latest?key=" + name + "-2", 404);
    }

    @ParameterizedTest
    @CsvSource({"1, latest", "2, history"})
    void shouldCountLookupsTowardTheFetchQuota(int broker, String route) {
        RecordsHttp http = limited(broker, UserQuota.newBuilder().setUser(route).setFetchBytesPerSecond(1_024));
        String write = "topics/accounts/records?key=" + route;
        String read = "topics/accounts/" + route + "?key=" + route;
        JsonNode stored = http.post(write, "a".repeat(500_000), 200);

        http.get(read, 200);

        assertThat(http.get(read, 429).at("/metadata/quota").stringValue()).isEqualTo("fetch");
        http.fails(write + "&ifLast=" + stored.get("offset") + "@" + new UUID(1, 2), "b", 429, "fetch");
        http.post(write, "c", 200);
    }

    @Test
    void shouldCountTheReadsOfAConflictTowardTheFetchQuota() {
        RecordsHttp http = limited(1, UserQuota.newBuilder().setUser("loser").setFetchBytesPerSecond(1_024));
        String write = "topics/accounts/records?key=loser";
        http.post(write, "a".repeat(500_000), 200);

        http.fails(write + "&ifAbsent=true", "b", 412, "KEY_CONFLICT");
        http.fails(write + "&ifAbsent=true", "b", 429, "fetch");
    }

    private static RecordsHttp limited(int broker, UserQuota.Builder quota) {
        brokers.access().setQuota(SetQuotaRequest.newBuilder().setQuota(quota).build());
        return http(broker, user(quota.getUser(), "READ", "WRITE"));
    }

    /** Returns the token when both brokers know it, and thus also the earlier ACLs and quotas. */
    private static String user(String name, String... operations) {
        for (String operation : operations) {
            allow(name, operation, ResourceType.RESOURCE_TYPE_TOPIC, TOPIC);
        }
        String token = brokers.user(name);
        soon(() -> http(2, token).get("topics/other/latest?key=a", 403));
        return token;
    }

    private static void allow(String user, String operation, ResourceType type, String resource) {
        brokers.access()
                .addRules(ChangeRulesRequest.newBuilder()
                        .addRules(AccessRule.newBuilder()
                                .setUser(user)
                                .setPermission(Permission.PERMISSION_ALLOW)
                                .setOperation(Operation.valueOf("OPERATION_" + operation))
                                .setResourceType(type)
                                .setPatternType(PatternType.PATTERN_TYPE_LITERAL)
                                .setResourceName(resource))
                        .build());
    }

    private static RecordsHttp http(int broker, String token) {
        int port = brokers.cluster.brokers().node(broker).ports().rest();
        return new RecordsHttp(new RawHttp(() -> new TlsProbe(null).connect(port)))
                .with("Authorization", "Bearer " + token);
    }

    private static List<String> overHttp(int broker, String token, String topic) {
        return Stream.of(
                        "GET $/latest?key=a",
                        "GET $/history?key=a",
                        "POST $/records?key=a&ifAbsent=true",
                        "POST $/batch?key=a&ifLast=99@" + new UUID(1, 2))
                .map(line -> http(broker, token).http().send(line.replace("$", "/v1/topics/" + topic), "[1]"))
                .map(reply -> reply.status() + " " + reply.body())
                .toList();
    }

    private static List<String> overGrpc(int broker, String token, String topic) {
        var keys =
                KeyServiceGrpc.newBlockingStub(brokers.channel(broker, token)).withDeadlineAfter(1, TimeUnit.MINUTES);
        return List.of(
                outcome(() -> keys.latest(
                        LatestRequest.newBuilder().setTopic(topic).setKey(KEY).build())),
                outcome(() -> keys.history(
                        HistoryRequest.newBuilder().setTopic(topic).setKey(KEY).build())),
                outcome(() -> keys.append(KeyAppendRequest.newBuilder()
                        .setTopic(topic)
                        .setKey(KEY)
                        .setAbsent(true)
                        .addRecords(Record.getDefaultInstance())
                        .build())));
    }

    private static String outcome(Runnable call) {
        try {
            call.run();
            return "OK";
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }
}

package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.cli.terminal.Json;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The console of a broker process of the distribution. What needs a browser is tested in the folder console. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
final class ConsoleIT {
    private static final int LARGE_BYTES = 7 << 20;

    /** These read, plan, log in or append a record. */
    private static final String OTHER_CALLS = """
            BeginSignIn FinishSignIn RenewSignIn EndSignIn DescribeLogin ListUnfinished TraceRecord
            DescribeSession LogIn LogOut CheckHealth ListTopics ScanRecords PlanReset ProduceRecord DescribeCluster
            DescribeVoters DescribeTopic ListReassignments DescribeStatistics DescribeLag DescribeGroup ListUsers
            ListRules ListTokens ListQuotas DescribeTopicUsage ListDeadLetters PlanLetters ListTransactions
            DescribeTransaction ListQueues DescribeQueue GetSchema CheckSchema ListSubjects ListSchemas
            GetSchemaConfig WhoAmI DescribeTiering DescribeTopicDefaults ListUndo PlanTopicDeletion""";

    /**
     * Call, request and the expected audit line. Nobody is logged in, so changes of access are denied;
     * {@code AuditIT} has their successes.
     */
    private static final String CHANGES = """
            AdminService/CreateTopic        | {"name":"gone"}                    | CreateTopic topic:gone done
            AdminService/AlterTopic         | {"name":"gone","partitions":64}    | AlterTopic topic:gone done
            AdminService/DeleteTopic        | {"name":"gone"}                    | DeleteTopic topic:gone done
            AdminService/DrainBroker        | {"brokerId":1}                     | DrainBroker broker:1 done
            AdminService/DemoteBroker       | {"brokerId":1}                     | DemoteBroker broker:1 done
            AdminService/ReassignPartition  | {"topic":"log","replicas":[1]}     | ReassignPartition topic:log done
            AdminService/CancelReassignment | {"topic":"log"}                    | CancelReassignment topic:log done
            ConsoleService/ResolveLetters   | {"topic":"log.dead","ends":[9]}    | CommitOffsets group:$GROUP done
            ConsoleService/EmptyTopic       | {"name":"log","topicId":"$ID"}     | TrimPartition topic:log done
            ConsoleService/ApplyReset       | {"group":"g","moves":[$MOVE]}      | ResetOffsets group:g done
            GroupService/RemoveMember       | {"group":"g","memberId":"absent"}  | RemoveMember group:g failed
            GroupService/DeleteGroup        | {"group":"g"}                      | DeleteGroup group:g done
            QueueAdminService/AlterQueue    | {"group":"q"}                      | AlterQueue group:q done
            QueueAdminService/DeleteQueue   | {"group":"q"}                      | DeleteQueue group:q done
            SchemaService/RegisterSchema | {"subject":"s","schema":{"text":"\\"int\\""}} | RegisterSchema subject:s done
            SchemaService/AlterSchemaConfig | {"subject":"s","mode":"READWRITE"} | AlterSchemaConfig subject:s done
            SchemaService/DeleteSchemas     | {"subject":"s"}                    | DeleteSchemas subject:s done
            TransactionService/AbortTransaction | {"transactionalId":"t"} | AbortTransaction transactional-id:t failed
            UndoService/Undo                | {"id":"1"}                         | Undo undo:1 failed
            UndoService/PurgeUndo           | {"id":"1"}                         | PurgeUndo undo:1 failed
            ConsoleService/CreateUser       | {"user":"a"}                       | CreateUser login-failed
            ConsoleService/SetPassword      | {"user":"a","secret":"a long one"} | AlterUser login-failed
            AccessService/CreateUser        | {"name":"a","disabled":true}       | CreateUser login-failed
            AccessService/AlterUser         | {"name":"a","disabled":true}       | AlterUser login-failed
            AccessService/DeleteUser        | {"name":"a"}                       | DeleteUser login-failed
            ConsoleService/IssueToken       | {"user":"a"}                       | CreateToken login-failed
            AccessService/RevokeToken       | {"tokenId":"0123456789abcdef"}     | RevokeToken login-failed
            ConsoleService/SetLimits        | {"user":"a","produce":"1MiB"}      | SetQuota user:a done
            AccessService/AddRules          | {}                                 | AddRules login-failed
            AccessService/RemoveRules       | {}                                 | RemoveRules login-failed""";

    @TempDir
    private static Path folder;

    private final HttpClient browser =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String address = "";
    private String bootstrap = "";

    @BeforeAll
    void startABrokerAndReadTheAddressThatIsPrinted() {
        System.setProperty(
                "thalweg.home", Path.of("../..").toAbsolutePath().normalize().toString());
        String said = CommandRun.of("local", "up", "--brokers", "1", "--base-port", "0", "--dir", folder.toString())
                .ended(0)
                .err();
        address = said.replaceFirst("(?s).* (http://\\S+).*", "$1");
        bootstrap = said.replaceFirst("(?s).*--bootstrap (\\S+).*", "$1");
    }

    @AfterAll
    void stopIt() {
        CommandRun.of("local", "down", "--dir", folder.toString());
    }

    @Test
    void shouldServeThePage() {
        assertThat(get("").body()).contains("console/main.js");
        assertThat(get("console/main.js").body()).contains("ConsoleService/ScanRecords");
    }

    @Test
    void shouldRefuseInTheWordsOfTheCommandLine() {
        CommandRun command =
                CommandRun.of("topic", "create", "wide", "--replicas", "2", "-o", "json", "--bootstrap", bootstrap);

        String answer = post("AdminService/CreateTopic", Map.of("name", "wide", "replicas", 2))
                .join()
                .body();

        assertThat(answer)
                .contains("NOT_ENOUGH_BROKERS")
                .isEqualTo(command.err().strip());
    }

    @Test
    void shouldStayReadyWhileManyBrowsersAskForALargeRecord() {
        JsonNode topic = json(
                post("AdminService/CreateTopic", Map.of("name", "large", "config", Map.of("max.message.bytes", "8MiB")))
                        .join());
        CommandRun.withInput("x".repeat(LARGE_BYTES), "produce", "large", "--bootstrap", bootstrap)
                .ended(0);
        long end = json(post("AdminService/DescribeTopic", Map.of("name", "large"))
                        .join())
                .at("/positions/0/highWatermark")
                .asLong();
        Object scan = Json.object(
                "topic",
                "large",
                "topicId",
                topic.get("topicId").asString(),
                "limit",
                1,
                "valueFrom",
                0,
                "ranges",
                List.of(Map.of("from", end - 1, "to", end)));

        var asked = Stream.generate(() -> post("ConsoleService/ScanRecords", scan))
                .limit(48)
                .toList();

        assertThat(get("metrics").statusCode()).isEqualTo(200);
        assertThat(asked.stream().map(CompletableFuture::join).filter(answer -> answer.statusCode() != 503))
                .map(answer -> json(answer).at("/ranges/0/records/0/valueSize").asInt())
                .containsOnly(LARGE_BYTES);
        assertThat(get("health/ready").statusCode()).isEqualTo(200);
    }

    @Test
    void shouldReadOnlyTheBatchesOfAKeyIfTheTopicIsIndexed() {
        JsonNode topic = json(post("AdminService/CreateTopic", Map.of("name", "keyed", "partitions", 1))
                .join());
        for (String line : List.of("a=1", "b=2", "a=3")) {
            CommandRun.withInput(line, "produce", "keyed", "--key-separator", "=", "--bootstrap", bootstrap)
                    .ended(0);
        }
        long end = json(post("AdminService/DescribeTopic", Map.of("name", "keyed"))
                        .join())
                .at("/positions/0/highWatermark")
                .asLong();
        Object scan = Map.of(
                "topic", "keyed",
                "topicId", topic.get("topicId").asString(),
                "keys", List.of("YQ=="),
                "limit", 10,
                "ranges", List.of(Map.of("to", end)));
        Supplier<JsonNode> search =
                () -> json(post("ConsoleService/ScanRecords", scan).join()).at("/ranges/0");
        assertThat(search.get().at("/rest/withoutIndex").asBoolean()).isTrue();

        json(post("AdminService/AlterTopic", Map.of("name", "keyed", "config", Map.of("key.index", "true")))
                .join());

        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            JsonNode range = search.get();
            assertThat(range.findValuesAsString("value")).containsExactly("MQ==", "Mw==");
            assertThat(range.get("scanned").asInt()).isEqualTo(2);
        });
    }

    @Test
    void shouldGrowATopicAndFindAMovedKeyInBothPartitions() {
        Object topic = Map.of("name", "split", "partitions", 1, "config", Map.of("key.index", "true"));
        String id = json(post("AdminService/CreateTopic", topic).join())
                .get("topicId")
                .asString();
        String key = IntStream.range(0, 100)
                .mapToObj(number -> "k" + number)
                .filter(each -> Partitioner.murmur2().partition("", each.getBytes(StandardCharsets.UTF_8), 2) == 1)
                .findFirst()
                .orElseThrow();
        String[] produce = {"produce", "split", "--key-separator", "=", "--bootstrap", bootstrap};
        CommandRun.withInput(key + "=1\nother=2", produce).ended(0);
        json(post("AdminService/AlterTopic", Map.of("name", "split", "partitions", 2))
                .join());
        CommandRun.withInput(key + "=3", produce).ended(0);
        JsonNode ends = json(post("AdminService/DescribeTopic", Map.of("name", "split"))
                        .join())
                .get("positions");

        for (int partition = 0; partition < 2; partition++) {
            Object range = Map.of(
                    "partition",
                    partition,
                    "to",
                    ends.get(partition).get("highWatermark").asLong());
            String value = partition == 0 ? "MQ==" : "Mw==";
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                            () -> assertThat(lookUp("split", id, key, range)).containsExactly(value));
        }
    }

    /** Follows the steps of a search, which must use the index. */
    private List<String> lookUp(String topic, String id, String key, Object range) {
        List<String> keys = List.of(Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)));
        Object scan = Map.of("topic", topic, "topicId", id, "keys", keys, "limit", 10, "ranges", List.of(range));
        JsonNode step = json(post("ConsoleService/ScanRecords", scan).join()).at("/ranges/0");
        JsonNode rest = step.get("rest");
        assertThat(rest.path("withoutIndex").asBoolean(false)).isFalse();
        List<String> values = new ArrayList<>(step.findValuesAsString("value"));
        long from = rest.path("from").asLong(0);
        long to = rest.path("to").asLong(0);
        if (from < to) {
            int partition = rest.path("partition").asInt(0);
            values.addAll(lookUp(topic, id, key, Map.of("partition", partition, "from", from, "to", to)));
        }
        return values;
    }

    @Test
    void shouldAuditEveryChange() throws Exception {
        List<String[]> changes =
                CHANGES.lines().map(row -> row.split("\\s*\\|\\s*", -1)).toList();
        assertThat(servedCalls())
                .as("add a new call to CHANGES or OTHER_CALLS")
                .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                changes.stream().map(row -> row[0].replaceFirst(".*/", "")),
                                Stream.of(OTHER_CALLS.split("\\s+", -1)))
                        .toList());
        String id = json(post("AdminService/CreateTopic", Map.of("name", "log", "partitions", 1))
                        .join())
                .get("topicId")
                .asString();
        json(post("AdminService/CreateTopic", Map.of("name", "log.dead", "partitions", 1))
                .join());
        failJob("log", "job", 0);

        for (String[] row : changes) {
            String request = row[1].replace("$ID", id).replace("$MOVE", "{\"topic\":\"log\"}");
            String response = postText(row[0], request).join().body();

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(auditLines())
                            .as(response)
                            .contains(row[2].replace("$GROUP", "log.dead.resolved")));
        }
    }

    @Test
    void shouldPageThroughDeadLettersAndRedeliverOnlyThoseOfThePlan() {
        json(post("AdminService/CreateTopic", Map.of("name", "jobs", "partitions", 1))
                .join());
        json(post("AdminService/CreateTopic", Map.of("name", "jobs.dead", "partitions", 2))
                .join());
        IntStream.range(0, 3).forEach(job -> failJob("jobs", "job " + job, job % 2));
        JsonNode first = letters(Map.of("topic", "jobs.dead", "limit", 2));
        JsonNode second = letters(Map.of(
                "topic",
                "jobs.dead",
                "limit",
                2,
                "from",
                Map.of(
                        "partition",
                        first.at("/next/partition").asInt(),
                        "offset",
                        first.at("/next/offset").asString())));
        assertThat(Stream.of(first, second).flatMap(page -> page.findValuesAsString("message").stream()))
                .startsWith("job 0", "job 2");
        JsonNode plan = json(
                post("ConsoleService/PlanLetters", Map.of("topic", "jobs.dead")).join());
        failJob("jobs", "late", 0);
        Object order = Map.of(
                "topic",
                "jobs.dead",
                "ends",
                plan.get("ends").valueStream().map(JsonNode::asString).toList());

        JsonNode applied = json(post("ConsoleService/ResolveLetters", order).join());
        JsonNode repeated = json(post("ConsoleService/ResolveLetters", order).join());

        assertThat(applied).isEqualTo(plan);
        assertThat(repeated.get("sources")).isEmpty();
        assertThat(CommandRun.of("consume", "jobs", "--group", "workers", "--until-end", "--bootstrap", bootstrap)
                        .lines())
                .containsExactly("job 0", "job 1", "job 2", "late", "job 0", "job 2", "job 1");
        assertThat(CommandRun.of("dead-letter", "list", "jobs.dead", "-o", "json", "--bootstrap", bootstrap)
                        .json()
                        .findValuesAsString("message"))
                .containsExactly("late");
    }

    private JsonNode letters(Object query) {
        return json(post("ConsoleService/ListDeadLetters", query).join());
    }

    /** Stores a record in the topic, and its dead letter in a partition of {@code TOPIC.dead}. */
    private void failJob(String topic, String job, int partition) {
        try (ThalwegClient client = ThalwegClient.connect(bootstrap);
                var producer = client.producer(Serdes.bytes(), Serdes.bytes()).build()) {
            byte[] value = job.getBytes(StandardCharsets.UTF_8);
            long offset =
                    producer.sendAndWait(ProducerRecord.of(topic, value, value)).offset();
            var origin = new RecordOrigin(new TopicPartition(topic, 0), 1, 0);
            var failed = new ConsumerRecord<>(origin, offset, 0, value, value, Headers.empty());
            producer.sendAndWait(
                    DeadLetter.write(topic + ".dead", failed, "workers", DeadLetter.HANDLER, 1, new IOException(job))
                            .toPartition(partition));
        }
    }

    @Test
    void shouldEscapeAGroupNameInTheLog() {
        String group = "shop\u2028forged\u202e";
        json(post("AdminService/CreateTopic", Map.of("name", "named", "partitions", 1))
                .join());

        json(post("ConsoleService/ApplyReset", Map.of("group", group, "moves", List.of(Map.of("topic", "named"))))
                .join());

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(log())
                        .contains("Group shop\\u2028forged\\u202e: ", "group:shop\\u2028forged\\u202e")
                        .doesNotContain("\u2028", "\u202e"));
    }

    /** Tries every method of every service that the protocol defines. */
    private List<String> servedCalls() throws Exception {
        List<String> served = new ArrayList<>();
        var service = Pattern.compile("^service (\\w+)|^\\s*rpc (\\w+)", Pattern.MULTILINE);
        try (Stream<Path> files = Files.walk(Path.of("../../proto/src/main/proto"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = "";
                for (MatchResult found :
                        service.matcher(Files.readString(file)).results().toList()) {
                    if (found.group(1) != null) {
                        name = found.group(1);
                    } else if (!postText(name + "/" + found.group(2), "not JSON")
                            .join()
                            .body()
                            .contains("UNKNOWN_CALL")) {
                        served.add(found.group(2));
                    }
                }
            }
        }
        return served;
    }

    private static String log() throws IOException {
        return new String(Files.readAllBytes(folder.resolve("broker-1/server.log")), StandardCharsets.UTF_8);
    }

    private static List<String> auditLines() throws IOException {
        return log().lines()
                .filter(line -> line.startsWith("{\"log\":\"thalweg.audit\"") && line.endsWith("}"))
                .map(JsonMapper.shared()::readTree)
                .map(line -> Stream.of("action", "resource", "outcome")
                        .map(field -> line.get(field).asString())
                        .filter(value -> !value.isEmpty())
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    private HttpResponse<String> get(String path) {
        return browser.sendAsync(
                        HttpRequest.newBuilder(URI.create(address + path)).build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private CompletableFuture<HttpResponse<String>> post(String call, Object message) {
        return postText(call, Json.text(message));
    }

    private CompletableFuture<HttpResponse<String>> postText(String call, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "console/api/" + call))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return browser.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode json(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer::body).isEqualTo(200);
        return JsonMapper.shared().readTree(answer.body());
    }
}

package io.thalweg.broker.app;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.registry.RawHttp;
import io.thalweg.broker.app.registry.RecordsHttp;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.RegisterSchemaRequest;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import io.thalweg.proto.v1.TrimPartitionRequest;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Reads and conditional writes by key over HTTP. Each test has its own topic, which one of the two brokers leads. */
final class RestKeysIT {
    private static TestCluster cluster;

    private String topic = "";

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = TestCluster.unstarted(directory, 2);
        for (int id = 1; id <= 2; id++) {
            cluster.set(id, Map.of("listener.rest.bind", "127.0.0.1:0"));
        }
        cluster.startOrClose();
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName();
        new RawClient(cluster.channel(1)).createTopic(name, 1, 2, Map.of("key.index", "true"));
        cluster.awaitServed(name);
        topic = "topics/" + name + "/";
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static RecordsHttp at(int broker) {
        int port = cluster.node(broker).ports().rest();
        return new RecordsHttp(new RawHttp(() -> new Socket(InetAddress.getLoopbackAddress(), port)))
                .with("Content-Type", "text/plain");
    }

    private static String text(JsonNode json) {
        return json.toString().replace('"', '\'').replaceAll("@[0-9a-f-]{36}", "@T");
    }

    private String version(long offset) {
        return offset + "@"
                + at(1).get(topic + "history?key=none&allowTruncated=true", 200)
                        .get("topicId")
                        .stringValue();
    }

    @Test
    void shouldReturnTheLastRecordOfABinaryKeyAtEveryBroker() {
        at(1).post(topic + "records?key=%FF+a", "old", 200);
        at(2).post(topic + "records?key=%FF+a&timestamp=5&ifLast=" + version(0), "Zürich", 200);
        at(1).post(topic + "batch", "{'records':[{'key':'','valueBase64':'/w==','timestamp':7}]}", 200);

        for (int broker = 1; broker <= 2; broker++) {
            assertThat(text(at(broker).get(topic + "latest?key=%FF%20a", 200)))
                    .isEqualTo("{'partition':0,'offset':1,'version':'1@T','value':'Zürich',"
                            + "'headers':[{'name':'content-type','value':'text/plain'}],'timestamp':5}");
            assertThat(text(at(broker).get(topic + "latest?key=", 200)))
                    .isEqualTo(
                            "{'partition':0,'offset':2,'version':'2@T','valueBase64':'/w==','headers':[],'timestamp':7}");
        }
    }

    @Test
    void shouldTellAnAbsentKeyFromAMissingTopicOrIndex() {
        new RawClient(cluster.channel(1)).createTopic("plain", 1, 1);
        cluster.awaitServed("plain");
        at(1).post(topic + "batch", "{'records':[{'key':'gone','value':'a'},{'key':'gone','value':null}]}", 200);

        assertThat(text(at(1).get(topic + "latest?key=new", 404))).contains("KEY_NOT_FOUND");
        assertThat(text(at(2).get(topic + "latest?key=gone", 404))).contains("KEY_NOT_FOUND");
        assertThat(at(1).get(topic + "history?key=new", 200).get("records")).isEmpty();
        assertThat(text(at(1).get("topics/missing/latest?key=a", 404))).contains("TOPIC_NOT_FOUND");
        assertThat(text(at(1).get("topics/plain/latest?key=a", 400))).contains("KEY_INDEX_UNUSABLE", "key.index");
        at(1).fails("topics/plain/records?key=a&ifAbsent=true", "a", 400, "KEY_INDEX_UNUSABLE");
    }

    @Test
    void shouldKeepCachesAndWebPagesAway() {
        for (String route : List.of("latest?key=a", "history?key=a")) {
            assertThat(at(1).http().send("GET /v1/" + topic + route).head()).contains("Cache-Control: no-store");
            at(1).with("Sec-Fetch-Site", "cross-site").get(topic + route, 403);
        }
        at(1).with("Sec-Fetch-Site", "none").get(topic + "history?key=a", 200);
    }

    @Test
    void shouldReturnTheHistoryInPages() {
        at(1).post(
                        topic + "batch",
                        "{'records':[{'key':'a','value':'1'},{'key':'b','value':'2'},{'key':'a','value':null},"
                                + "{'key':'a','value':'3'}]}",
                        200);

        JsonNode first = at(1).get(topic + "history?key=a&maxRecords=2", 200);
        String next = topic + "history?key=a&fromOffset=" + first.get("nextOffset") + "&topicId=";
        JsonNode last = at(2).get(next + first.get("topicId").stringValue(), 200);

        assertThat(first.findValues("value")).map(RestKeysIT::text).containsExactly("'1'", "null");
        assertThat(last.findValuesAsString("offset")).containsExactly("3");
        assertThat(last.has("nextOffset")).isFalse();
        assertThat(text(at(2).get(next + new UUID(1, 2), 404))).contains("TOPIC_NOT_FOUND");
    }

    @Test
    void shouldReportTheVersionAfterAConflict() {
        String write = topic + "records?key=a&";
        assertThat(text(at(1).post(write + "ifLast=" + version(0), "0", 412)))
                .contains("KEY_CONFLICT")
                .doesNotContain("lastOffset");
        assertThat(text(at(1).post(write + "ifAbsent=true", "1", 200)))
                .isEqualTo("{'partition':0,'offset':0,'version':'0@T'}");
        assertThat(text(at(2).post(write + "ifLast=" + version(0), "2", 200)))
                .isEqualTo("{'partition':0,'offset':1,'version':'1@T'}");

        at(1).fails(write + "ifLast=" + version(0), "2", 412, "\"lastOffset\":\"1\"");
        at(2).fails(write + "ifAbsent=true", "3", 412, "\"lastOffset\":\"1\"");

        assertThat(values("a")).containsExactly("1", "2");
    }

    @Test
    void shouldNotMatchAnOffsetWithoutItsTopic() {
        at(1).post(topic + "records?key=a", "1", 200);

        at(1).fails(topic + "records?key=a&ifLast=0", "2", 400, "version");
        at(2).fails(topic + "records?key=a&ifLast=0@" + new UUID(1, 2), "2", 412, "another topic");

        assertThat(values("a")).containsExactly("1");
    }

    @Test
    void shouldEvaluateOrRefuseEveryPrecondition() {
        String read = "GET /v1/" + topic + "latest?key=a";
        at(1).with("If-None-Match", "*").post(topic + "records?key=a", "1", 200);
        String tag = '"' + version(0) + '"';
        assertThat(at(2).http().send(read).head()).contains("ETag: " + tag);
        assertThat(at(2).http().with("If-None-Match", tag).send(read).status()).isEqualTo(304);
        at(2).with("If-Match", tag).post(topic + "batch?key=a", "[2]", 200);

        at(1).with("If-Match", tag).get(topic + "latest?key=a", 412);
        for (String write : List.of(topic + "records?key=a", topic + "batch?key=a")) {
            at(1).with("If-None-Match", "*").fails(write, "[3]", 412, "KEY_CONFLICT");
            at(2).with("If-Match", tag).fails(write, "[3]", 412, "KEY_CONFLICT");
            at(1).with("If-Match", "*").fails(write, "[3]", 400, "one condition");
            at(1).with("If-None-Match", tag).fails(write, "[3]", 400, "one condition");
            at(1).with("If-Unmodified-Since", "Sat, 29 Oct 1994 19:43:31 GMT")
                    .fails(write, "[3]", 400, "one condition");
        }
        at(1).with("If-None-Match", "*").fails(topic + "records", "3", 400, "parameter key");
        at(1).with("If-Match", tag).fails("queues/q/acknowledge", "{}", 400, "if-match");
        assertThat(values("a")).containsExactly("1", "2");
    }

    @Test
    void shouldReadManyKeysAndWaitForTheNextRecord() throws Exception {
        at(1).post(topic + "batch?key=a", "[1,2,3]", 200);
        String history = topic + "history?key=a&";
        String after = history + "after=" + version(2) + "&waitMillis=";
        var watches = List.of(1, 2).stream()
                .map(broker -> new FutureTask<>(() -> at(broker).get(after + 10_000, 200)))
                .toList();
        watches.forEach(watch -> new Thread(watch).start());

        JsonNode found = at(2).post(topic + "lookup", "{'keys':[{'key':'b'},{'keyBase64':'YQ=='}]}", 200)
                .get("records");
        assertThat(found.get(0).isNull()).isTrue();
        assertThat(found.get(1).get("value").stringValue()).isEqualTo("3");
        assertThat(at(2).get(history + "last=2", 200).findValuesAsString("value"))
                .containsExactly("2", "3");
        at(1).post(topic + "records?key=b", "other", 200);
        assertThat(text(at(1).get(after + 1, 200))).contains("'records':[],'resumeOffset':4");

        at(1).post(topic + "records?key=a", "4", 200);
        for (var watch : watches) {
            assertThat(watch.get().findValuesAsString("offset")).containsExactly("4");
        }
    }

    @Test
    void shouldNotPassOffATruncatedHistoryAsComplete() {
        at(1).post(topic + "batch?key=a", "[100,-90,50]", 200);
        String name = topic.split("/", -1)[1];
        int leader = new RawClient(cluster.channel(1))
                .metadata(name)
                .getTopics(0)
                .getPartitions(0)
                .getLeader();
        new RawClient(cluster.channel(leader))
                .admin()
                .trimPartition(TrimPartitionRequest.newBuilder()
                        .setTopic(name)
                        .setOffset(1)
                        .build());
        String history = topic + "history?key=a";

        assertThat(text(at(1).get(history, 410))).contains("allowTruncated", "'completeFrom':'1'");
        at(2).get(history + "&last=3", 410);
        assertThat(text(at(2).get(history + "&allowTruncated=true", 200))).contains("-90", "'truncated':true");
        assertThat(text(at(1).get(history + "&last=2", 200))).contains("-90").doesNotContain("truncated");
        soon(() -> at(1).post(topic + "records?key=new&ifAbsent=true", "1", 200));
    }

    @Test
    void shouldEraseAKey() {
        at(1).post(topic + "batch?key=a", "[1,2]", 200);
        at(1).with("If-Match", '"' + version(1) + '"').fails(topic + "erase?key=a", "", 400, "if-match");

        assertThat(text(at(2).post(topic + "erase?key=a", "", 200)))
                .isEqualTo("{'partition':0,'offset':2,'version':'2@T'}");

        assertThat(at(1).get(topic + "history?key=a&last=3", 200).findValuesAsString("offset"))
                .containsExactly("2");
        assertThat(text(at(1).get(topic + "erasure?partition=0&offset=2", 200))).contains("'complete':false", "'id':2");
    }

    @Test
    void shouldApplyTheConditionToEveryFormat() {
        Map<String, String> bodies = Map.of(
                "text/plain", "{'records':[{'value':'1'},{'key':'a','value':'2'}]}",
                "application/json", "[1,2]",
                "application/x-ndjson", "1\n2\n",
                "application/cloudevents+json", "{'id':'1'}",
                "application/cloudevents-batch+json", "[{'id':'1'},{'id':'2'}]");
        String version =
                at(1).post(topic + "records?key=a", "0", 200).get("offset").toString();

        for (var body : bodies.entrySet()) {
            RecordsHttp http = at(1).with("Content-Type", body.getKey());
            String write = topic + "batch?key=a&ifLast=" + version(Long.parseLong(version));
            List<String> offsets = http.post(write, body.getValue(), 200).findValuesAsString("offset");
            version = offsets.get(offsets.size() - 1);
            http.fails(write, body.getValue(), 412, "\"lastOffset\":\"" + version + "\"");
        }

        assertThat(values("a")).hasSize(10);
    }

    @Test
    void shouldStoreAllRecordsOfAConditionalWriteOrNone() {
        String write = topic + "batch?key=a&ifAbsent=true";
        String large = "'" + "x".repeat(600_000) + "'";

        for (int broker = 1; broker <= 2; broker++) {
            at(broker).fails(write, "{'records':[{'value':'1'},{'key':'b','value':'2'}]}", 400, "key");
            at(broker).fails(write, "[" + large + "," + large + "]", 413, "max.message.bytes");
        }

        assertThat(at(1).post(write, "[1]", 200).findValuesAsString("offset")).containsExactly("0");
    }

    @Test
    void shouldValidateTheSchemaIdOfAConditionalWrite() {
        new RawClient(cluster.channel(1))
                .createTopic("typed", 1, 2, Map.of("key.index", "true", "value.schema.validation", "id"));
        cluster.awaitServed("typed");
        var schema = RegisterSchemaRequest.newBuilder().setSubject("typed-value");
        schema.getSchemaBuilder().setText("\"string\"");
        SchemaServiceGrpc.newBlockingStub(cluster.channel(1)).registerSchema(schema.build());
        String write = "topics/typed/records?key=a&ifAbsent=true";

        for (int broker = 1; broker <= 2; broker++) {
            at(broker).fails(write, "plain", 400, "has no schema id");
            at(broker).fails(write, "\0\0\0\0\2\0", 400, "id 2, which is not in subject");
        }

        assertThat(text(at(1).post(write, "\0\0\0\0\1\0", 200)))
                .isEqualTo("{'partition':0,'offset':0,'version':'0@T'}");
    }

    @Test
    void shouldAcceptOneOfSeveralWritesThatExpectTheSameVersion() {
        soon(() -> at(1).get(topic + "latest?key=a", 404));
        List<FutureTask<Integer>> writes = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            RawHttp http = at(1 + i % 2).http();
            writes.add(new FutureTask<>(() -> http.send("POST /v1/" + topic + "records?key=a&ifAbsent=true", "1")
                    .status()));
        }

        writes.forEach(write -> new Thread(write).start());

        assertThat(writes).map(FutureTask::get).containsOnly(200, 412).containsOnlyOnce(200);
        assertThat(values("a")).hasSize(1);
    }

    @Test
    void shouldFollowAKeyIntoAnAddedPartition() {
        List<String> moved = IntStream.range(0, 100)
                .mapToObj(number -> "k" + number)
                .filter(key -> KeyScheme.partitionOf(StandardCharsets.UTF_8.encode(key), 2) == 1)
                .toList();
        String busy = "?key=" + moved.get(0);
        String idle = "?key=" + moved.get(1);
        at(1).post(topic + "records" + busy, "1", 200);
        at(1).post(topic + "records" + idle, "idle", 200);
        var growth = AlterTopicRequest.newBuilder().setName(topic.split("/", -1)[1]);
        new RawClient(cluster.channel(1))
                .admin()
                .alterTopic(growth.setPartitions(2).build());
        cluster.awaitServed(growth.getName());
        soon(() -> List.of(1, 2).forEach(id -> at(id).get(topic + "latest" + idle, 200)));

        assertThat(text(at(2).post(topic + "records" + busy + "&ifLast=" + version(0), "2", 200)))
                .startsWith("{'partition':1,");
        assertThat(text(at(1).post(topic + "records" + busy, "3", 200))).startsWith("{'partition':1,");

        for (int broker = 1; broker <= 2; broker++) {
            at(broker).fails(topic + "records" + busy + "&ifLast=" + version(0), "late", 412, "KEY_CONFLICT");
            at(broker).fails(topic + "records" + idle + "&ifAbsent=true", "again", 412, "KEY_CONFLICT");
            assertThat(text(at(broker).get(topic + "latest" + idle, 200))).startsWith("{'partition':0,'offset':1,");
            assertThat(text(at(broker).get(topic + "latest" + busy, 200))).contains("'value':'3'");
        }
        JsonNode first = at(2).get(topic + "history" + busy, 200);
        String next = "&fromOffset=" + first.get("nextOffset") + "&topicId="
                + first.get("topicId").stringValue();
        assertThat(List.of(first, at(1).get(topic + "history" + busy + next, 200)))
                .flatMap(page -> page.get("records").values())
                .map(record -> record.get("value").stringValue())
                .containsExactly("1", "2", "3");
    }

    private List<String> values(String key) {
        return at(1).get(topic + "history?key=" + key, 200).get("records").values().stream()
                .map(record -> record.get("value").stringValue())
                .toList();
    }
}

package io.thalweg.system.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.app.BrokerNode;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.serde.avro.AvroSerde;
import io.thalweg.serde.json.JsonSerde;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecordBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java code of docs/schemas.md with the page's schemas, and compares the output with the page. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SchemasPageIT {

    private static final Path PAGE = Path.of("../../../docs/schemas.md");
    private static final Path SOURCE = Path.of("src/test/java/io/thalweg/system/schemas/SchemasPageIT.java");

    record Employee(String name, String department) {}

    record WithOffice(
            String name, String department, @Nullable String office) {}

    private final Queue<String> output = new ConcurrentLinkedQueue<>();
    private BrokerNode broker;
    private ThalwegClient client;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        List<Integer> ports = FreePorts.find(3);
        Map<String, String> settings = new HashMap<>();
        settings.put("cluster.id", UUID.randomUUID().toString());
        settings.put("broker.id", "1");
        settings.put("data.dir", data.toString());
        settings.put("metadata.voters", "1@127.0.0.1:" + ports.get(1) + ":" + ports.get(2));
        settings.put("listener.client.bind", "127.0.0.1:" + ports.get(0));
        settings.put("listener.peer.bind", "127.0.0.1:" + ports.get(1));
        settings.put("listener.raft.bind", "127.0.0.1:" + ports.get(2));
        settings.put("http.bind", "127.0.0.1:0");
        broker = BrokerNode.start(ServerSettings.of(settings), Throwable::printStackTrace);
        broker.ready().get(1, TimeUnit.MINUTES);
        client = ThalwegClient.connect("127.0.0.1:" + ports.get(0));
    }

    @AfterAll
    void stop() {
        client.close();
        broker.close();
    }

    @Test
    void shouldShowOnlyCodeOfThisTest() throws IOException {
        String source = Files.readString(SOURCE).replaceAll("\\s", "");

        assertThat(blocks("java"))
                .hasSize(3)
                .allMatch(block -> source.contains(block.replaceAll("import .*;|\\s", "")));
    }

    @Test
    void shouldAddAFieldWhileBothVersionsRun(@TempDir File dir) throws IOException {
        List<String> schemas = blocks("json");
        Files.writeString(dir.toPath().resolve("employee-1.avsc"), schemas.get(0));
        Files.writeString(dir.toPath().resolve("employee-2.avsc"), schemas.get(1));
        createValidating("employees");
        client.schemas().setCompatibility("employees-value", Compatibility.FULL).join();

        Schema v1 = new Schema.Parser().parse(new File(dir, "employee-1.avsc"));
        var oldSerde = AvroSerde.of(v1).registry(client.schemas());
        var oldProducer = client.producer(Serdes.string(), oldSerde).build();
        client.listener(Serdes.string(), oldSerde)
                .group("audit")
                .topics("employees")
                .start((record, out) -> print("old reads " + record.value()));

        var ada = new GenericRecordBuilder(v1).set("name", "Ada").set("department", "Research");
        oldProducer.send("employees", "ada", ada.build()).join();

        awaitOutput(blocks("text").get(0));
        Schema noDefault = new Schema.Parser().parse(schemas.get(1).replace(", \"default\": \"remote\"", ""));
        assertThatThrownBy(
                        () -> AvroSerde.of(noDefault).registry(client.schemas()).preload("employees"))
                .hasMessageContainingAll("office", "default");

        Schema v2 = new Schema.Parser().parse(new File(dir, "employee-2.avsc"));
        var newSerde = AvroSerde.of(v2).registry(client.schemas());
        var newProducer = client.producer(Serdes.string(), newSerde).build();
        client.listener(Serdes.string(), newSerde)
                .group("hr")
                .topics("employees")
                .start((record, out) -> print("new reads " + record.value()));

        var grace = new GenericRecordBuilder(v2).set("name", "Grace").set("department", "Sales");
        grace.set("office", "Lisbon");
        newProducer.send("employees", "grace", grace.build()).join();
        ada.set("department", "Board");
        oldProducer.send("employees", "ada", ada.build()).join();

        awaitOutput(blocks("text").get(1));
    }

    @Test
    void shouldAddAFieldInJson() throws IOException {
        String schemaText = blocks("json").get(2);
        var serde = JsonSerde.of(Employee.class).registry(client.schemas(), schemaText);
        String withOffice = schemaText.replace("\"name\"", "\"office\": {\"type\": \"string\"}, \"name\"");
        var newSerde = JsonSerde.of(WithOffice.class).registry(client.schemas(), withOffice);
        var ada = new Employee("Ada", "Research");

        byte[] plain = JsonSerde.of(Employee.class).serialize("staff", ada);
        byte[] first = serde.serialize("staff", ada);
        byte[] second = newSerde.serialize("staff", new WithOffice("Ada", "Research", "London"));

        assertThat(serde.deserialize("staff", ByteBuffer.wrap(plain))).isEqualTo(ada);
        assertThat(serde.deserialize("staff", ByteBuffer.wrap(second))).isEqualTo(ada);
        assertThat(newSerde.deserialize("staff", ByteBuffer.wrap(first)))
                .isEqualTo(new WithOffice("Ada", "Research", null));
    }

    @Test
    void shouldLetProducersContinueAfterInvalidRecords() {
        createValidating("checked");
        byte[] valid =
                JsonSerde.of(String.class).registry(client.schemas(), "{}").serialize("checked", "x");
        byte[] unknownId = {0, 0, 0, 1, 0};
        var producer =
                client.producer(Serdes.string(), Serdes.bytes()).batchSize(1).build();
        var transactional = client.producer(Serdes.string(), Serdes.bytes()).transactional("checker");

        var offsets = Stream.of(new byte[1], valid, unknownId, valid, valid)
                .map(value -> producer.send("checked", "key", value)
                        .handle((stored, e) -> e == null
                                ? Long.toString(stored.offset())
                                : ThalwegException.from(e).reason().name()))
                .toList();

        assertThat(offsets)
                .map(CompletableFuture::join)
                .containsExactly("INVALID_REQUEST", "0", "INVALID_REQUEST", "1", "2");
        assertThatThrownBy(() -> transactional.inTransaction(tx -> tx.send("checked", "key", unknownId)))
                .hasStackTraceContaining("not in subject checked-value");
        transactional.inTransaction(tx -> tx.send("checked", "key", valid));
    }

    private void createValidating(String topic) {
        client.admin()
                .createTopic(NewTopic.named(topic).partitions(1).config("value.schema.validation", "id"))
                .join();
    }

    private void print(String line) {
        output.add(line);
    }

    private void awaitOutput(String expected) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(output)
                        .containsExactlyInAnyOrderElementsOf(expected.lines().toList()));
        output.clear();
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}

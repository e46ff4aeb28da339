package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code thalweg schema}, and records with registered schemas. It runs within a test that has a broker already. */
interface SchemaCases {
    String bootstrap();

    @Test
    default void shouldEvolveASchemaAndPrintEachRecordWithItsOwnVersion() {
        String second = staff(",{'name':'team','type':'string','default':'none'}");
        run("", "topic create staff --partitions 1").ended(0);
        run("{}", "produce staff --value-format schema").ended(3, "staff-value");
        run(staff(""), "schema check staff-value - --type avro").ended(0, "no version to compare");
        run(staff(""), "schema register staff-value - --type avro").ended(0, "version 1");
        for (String command : List.of("check", "register")) {
            run(staff(",{'name':'team','type':'string'}"), "schema " + command + " staff-value - --type avro")
                    .ended(4, "SCHEMA_INCOMPATIBLE", "team");
        }
        run(second, "schema register staff-value - --type avro").ended(0, "version 2");

        run("{'name':'Al'}", "produce staff --value-format schema --value-schema staff-value:1")
                .ended(0);
        run("{'value':{'name':'Zoë'}}", "produce staff --value-format schema --input json")
                .ended(0);
        run("{'name':'X'}\n{'name':1}\n", "produce staff --value-format schema")
                .ended(1, "line 2", "$.name", "nothing was sent");
        run("{}", "produce staff --value-schema staff-value").ended(2, "--value-format schema");
        run("ab", "produce staff").ended(0);
        run("", "schema delete staff-value:1").ended(0, "soft-deleted version 1 ");

        List<String> lines = List.of("{\"name\":\"Al\"}", "{\"name\":\"Zoë\",\"team\":\"none\"}", "ab");
        assertThat(run("", "consume staff --until-end").lines()).isEqualTo(lines);
        assertThat(run("", "consume staff --until-end").err()).containsOnlyOnce("--value-format text");
        assertThat(run("", "consume staff --max 2 --value-format schema").err()).isEmpty();
        run("", "consume staff --until-end --value-format schema").ended(0, lines.get(1), "hex:6162");
        assertThat(run("", "consume staff --max 1 --value-format text").out())
                .startsWith("\0")
                .endsWith("\4Al\n");
        for (String scripted : List.of("consume staff --max 1 -o json", "consume staff --max 1 --format %v")) {
            assertThat(run("", scripted).ended(0)).isEqualTo(run("", scripted + " --value-format text"));
        }
        run("", "consume staff --max 1 -o json --value-format schema").ended(0, "name", "valueBase64");
        run(run("", "consume staff --until-end -o json").out(), "produce staff --input json")
                .ended(0);
        List<String> stored =
                run("", "consume staff --until-end --value-format hex").lines();
        assertThat(stored.subList(3, 6)).isEqualTo(stored.subList(0, 3));
    }

    @Test
    default void shouldManageASubjectFromFilesAsEditorsSaveThem(@TempDir Path directory) throws IOException {
        String text = "syntax = \"proto3\";\nmessage Saved {}\n";
        Path file = Files.writeString(directory.resolve("saved.proto"), text);
        JsonNode first =
                run("", "schema register saved -o json " + file).ended(0).json();
        for (var charset : List.of(UTF_8, StandardCharsets.UTF_16LE)) {
            Files.writeString(file, "\uFEFF" + text.replace("\n", "\r\n"), charset);
            assertThat(run("", "schema register saved -o json " + file).json()).isEqualTo(first);
        }
        assertThat(run("", "schema get saved").ended(0, "message Saved").out())
                .isEqualTo(run("", "schema get --id " + first.get("id")).out());

        run("", "schema config saved --compatibility full_transitive").ended(0);
        run("", "schema config saved --mode readonly").ended(0);
        assertThat(run("", "schema list").out()).containsPattern("saved +PROTOBUF .*FULL_TRANSITIVE +READONLY");
        run("", "schema delete saved").ended(4);
        run("", "schema config saved --mode default").ended(0, "READWRITE");
        run("", "schema delete saved:0").ended(2, "positive");
        run("", "schema delete saved").ended(0);
        run("", "schema list saved --deleted -o json").ended(0, "\"deleted\":true", "message Saved");
        run("", "schema delete saved --permanent").ended(0);
        run("", "schema get --id " + first.get("id")).ended(3);
    }

    @Test
    default void shouldUseProtobufAndJsonSchemasWithReferences() {
        run("", "topic create bills --partitions 1").ended(0);
        run("syntax='proto3'; message Sum { int32 cents = 1; }", "schema register sum - --type protobuf")
                .ended(0);
        run(
                        "syntax='proto3'; import 'a/sum.proto'; message Other {} message Bill { Sum due = 1; }",
                        "schema register bills-value - --type protobuf --reference a/sum.proto=sum")
                .ended(0);
        run("{'type':'integer','minimum':1}", "schema register serial - --type json")
                .ended(0);
        run(
                        "{'properties':{'n':{'$ref':'serial.json'}}}",
                        "schema register bills-key - --type json --reference serial.json=serial:1")
                .ended(0);
        String produce =
                "produce bills --key-separator = --key-format schema --value-format schema --value-message Bill";

        run("{'n':1}={}\n{'n':2}={'due':{'cents':5}}", produce).ended(0);
        run("{'n':0}={}", produce).ended(1, "has a key that does not match", "minimum");
        run("{'n':3}={'dew':1}", produce).ended(1, "has a value that does not match", "dew");

        assertThat(run("", "consume bills --until-end --key-format schema --key {\"n\":\t2}")
                        .lines())
                .containsExactly("{\"n\":2}\t{\"due\":{\"cents\":5}}");
    }

    @Test
    default void shouldDecodeDeadLetters() {
        run("", "topic create hires.dead --partitions 1").ended(0);
        int id = run(staff(""), "schema register hires-value - --type avro -o json")
                .json()
                .get("id")
                .asInt();
        byte[] data = HexFormat.of().parseHex("00%08x06416e6e".formatted(id));
        var failed = new ConsumerRecord<>(
                new RecordOrigin(new TopicPartition("hires", 0), 1, 0), 5, 0, data, data, Headers.empty());
        long offset;
        try (ThalwegClient client = ThalwegClient.connect(bootstrap());
                var producer = client.producer(Serdes.bytes(), Serdes.bytes()).build()) {
            offset = producer.sendAndWait(
                            DeadLetter.write("hires.dead", failed, "g", DeadLetter.HANDLER, 1, new IOException("x")))
                    .offset();
        }

        run("", "dead-letter list hires.dead -o json").ended(0, "\\u0006Ann");
        run("", "dead-letter show hires.dead -o json 0:" + offset).ended(0, "\\u0006Ann");
        run("", "dead-letter list hires.dead").ended(0, "{\"name\":\"Ann\"}");
        run("", "dead-letter show hires.dead 0:" + offset).ended(0, "value     {\"name\":\"Ann\"}");
        run("", "consume hires.dead --until-end").ended(0, "{\"name\":\"Ann\"}");
        assertThat(run("", "dead-letter list hires.dead").err()).containsOnlyOnce("--key-format text");
    }

    @ParameterizedTest
    @CsvSource({
        "own1, own1-value, true",
        "own2, own2-key, true",
        "own3, own3-a.own3, true",
        "own4, a.own4, true",
        "own5, shared-events, true",
        "not1, other-value, false",
        "not2, not2-eu-value, false",
        "not3, not3-eu-a.not3, false"
    })
    default void shouldDecodeByDefaultUnlessTheSubjectBelongsToAnotherTopic(
            String topic, String subject, boolean decodes) {
        writeAnn(topic, subject);
        run("", "schema delete " + subject).ended(0);

        CommandRun consumed = run("", "consume " + topic + " --max 1").ended(0);

        assertThat(consumed.out()).endsWith(decodes ? "{\"name\":\"Ann\"}\n" : "\6Ann\n");
        assertThat(consumed.err()).contains(decodes ? "--value-format text" : "--value-format schema");
        run("", "consume " + topic + " --max 1 --value-format schema").ended(0, "{\"name\":\"Ann\"}");
    }

    @Test
    default void shouldDecodeASchemaThatTheTopicsSubjectReferences() {
        writeAnn("union", "member-value");
        run("['a.union']", "schema register union-value - --type avro --reference a.union=member-value")
                .ended(0);

        run("", "consume union --max 1").ended(0, "{\"name\":\"Ann\"}");
    }

    @Test
    default void shouldApplySeveralKeySchemasOnlyToANewSubject() {
        String history = "schemas:\n" + keyEntry("int") + keyEntry("long");
        run(history, "apply --yes -f -").ended(0);
        run(history, "apply --yes -f -").ended(0);

        run(history + keyEntry("double"), "apply --yes -f -").ended(4, "every key");
        run("'double'", "schema check badge-key - --type avro").ended(4, "every key");
    }

    private static String keyEntry(String type) {
        return "  - {subject: badge-key, type: avro, schema: '\\'" + type + "\\''}\n";
    }

    /** The record's name is {@code a.TOPIC}, so that no other subject shares its id. */
    private void writeAnn(String topic, String subject) {
        run("", "topic create " + topic + " --partitions 1").ended(0);
        run(staff("").replace("Staff", "a." + topic), "schema register " + subject + " - --type avro")
                .ended(0);
        run("{'name':'Ann'}", "produce " + topic + " --value-format schema --value-schema " + subject)
                .ended(0);
    }

    private static String staff(String moreFields) {
        return "{'type':'record','name':'Staff','fields':[{'name':'name','type':'string'}" + moreFields + "]}";
    }

    private CommandRun run(String input, String words) {
        return CommandRun.withInput(input.replace('\'', '"'), (words + " --bootstrap " + bootstrap()).split(" "));
    }
}

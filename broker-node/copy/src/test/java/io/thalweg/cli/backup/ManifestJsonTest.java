package io.thalweg.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the names and types in a manifest, which the previous release reads too. */
final class ManifestJsonTest {
    private static final String CONTENT = """
            {"format":3,"id":"20261001T030000Z-0a1b2c","clusterId":"c","began":7,\
            "topics":[{"name":"t","id":"00000000-0000-0001-0000-000000000002","replicas":3,"config":{"a":"1","b":"2"},\
            "partitions":[{"tieredFrom":1,"start":3,"end":9,"lastEpoch":4,"excluded":[{"from":5,"to":6}],\
            "segments":[{"backup":"20261001T030000Z-0a1b2c","from":0,"to":9,"bytes":100,"sha256":"ab"}]}]}],\
            "groups":{"grüppe":[{"topic":"t","partition":0,"offset":5,"metadata":""}]},\
            "queues":{"q":{"config":{},"startOffsets":[{"topic":"t","partition":0,"offset":4}],\
            "states":[{"topic":"t","partition":0,"start":4,"offset":5,"state":"AQAFBQA="}]}},\
            "groupSettings":{"g":{"config":{"c":"3"}}},"topicDefaults":{"config":{"retention.ms":"-1"}},\
            "schemas":[{"backup":"20261001T030000Z-0a1b2c","bytes":7,"sha256":"%s"}],\
            "access":{"mode":"OPEN","entries":""}}""".formatted("a".repeat(64));

    private static Manifest parse(String content) {
        return ManifestJson.parse(content.getBytes(UTF_8));
    }

    @Test
    void shouldWriteWhatItHasRead() {
        assertThat(ManifestJson.content(parse(CONTENT))).asString(UTF_8).isEqualTo(CONTENT);
    }

    @Test
    void shouldReadAManifestWithOnlyTheFieldsOfTheFirstFormat() {
        Manifest manifest = parse(CONTENT.replace("\"format\":3", "\"format\":1")
                .replaceAll("\"(tieredFrom|excluded|queues|groupSettings|topicDefaults|schemas|access)\"", "\"x-$1\""));

        Manifest.Log log = manifest.logs().getFirst();
        assertThat(log.tieredFrom()).isEqualTo(log.start());
        assertThat(log.excluded()).isEmpty();
        assertThat(manifest.queues()).isEmpty();
        assertThat(manifest.groupSettings().byGroup()).isEmpty();
        assertThat(manifest.topicDefaults().values()).isEmpty();
        assertThat(manifest.schemas()).isEmpty();
        assertThat(manifest.access()).isNull();
    }

    @Test
    void shouldReadAQueueWithoutStates() {
        assertThat(parse(CONTENT.replace("\"states\"", "\"unknown\"")).queues().values())
                .singleElement()
                .satisfies(queue -> assertThat(queue.states()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format",
                "id",
                "began",
                "topics",
                "replicas",
                "config",
                "start",
                "segments",
                "bytes",
                "groups",
                "offset",
                "metadata",
                "startOffsets",
                "state",
                "entries"
            })
    void shouldRejectAMissingField(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(CONTENT.replaceFirst("\"" + name + "\":", "\"unknown\":")))
                .withMessageContaining("missing");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "began":7          | "began":"7"           | wrong type
            "began":7          | "began":7.5           | wrong type
            "began":7          | "began":null          | wrong type
            "a":"1"            | "a":1                 | wrong type
            "a":"1"            | "a":null              | wrong type
            "excluded":[       | "excluded":[null,     | wrong type
            "began":7          | "began":7,"began":8   | not valid JSON
            "entries":""}}     | "entries":""}}{}      | wrong type
            "format":3,"id":   | "format":5,"name":    | newer version
            "from":0           | "from":4              | has a gap
            "to":9             | "to":8                | no end offset
            "to":6             | "to":5                | not in order
            "tieredFrom":1     | "tieredFrom":4        | after its start
            "offset":4         | "offset":-4           | negative offset
            "sha256":"aaa      | "sha256":"../         | invalid name
            """)
    void shouldRejectADamagedValue(String original, String damaged, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(CONTENT.replace(original, damaged)))
                .withMessageContaining(cause);
    }
}

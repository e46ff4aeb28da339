package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** {@code --key-format} and {@code --value-format}. It runs within a test that has a broker already. */
interface DataFormatCases {
    String bootstrap();

    @Test
    default void shouldWriteKeysToThePartitionsThatJavaProducersChoose() {
        assertSameAsSerde("int", Serdes.integers(), List.of(0, 1, 42, -7, Integer.MAX_VALUE));
        assertSameAsSerde("long", Serdes.longs(), List.of(0L, 1L, 42L, -7L, Long.MIN_VALUE));
        assertSameAsSerde("uuid", Serdes.uuids(), List.of(new UUID(0, 1), new UUID(-1, 2), new UUID(3, -4)));
    }

    private <K> void assertSameAsSerde(String format, Serde<K> serde, List<K> keys) {
        String topic = format + "-keys";
        run("", "topic create " + topic + " --partitions 7").ended(0);
        List<String> expected = new ArrayList<>();
        try (ThalwegClient client = ThalwegClient.connect(bootstrap());
                var producer = client.producer(serde, serde).build()) {
            for (K key : keys) {
                int partition =
                        producer.sendAndWait(ProducerRecord.of(topic, key, key)).partition();
                expected.addAll(Collections.nCopies(2, partition + "/" + key + "=" + key));
            }
        }
        String formats = " --key-format " + format + " --value-format " + format;
        String lines = keys.stream().map(key -> key + "=" + key + "\n").collect(Collectors.joining());

        run(lines, "produce " + topic + " --key-separator =" + formats).ended(0);

        assertThat(run("", "consume " + topic + " --until-end --format %p/%k=%v%n" + formats)
                        .lines())
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(run("", "consume " + topic + " --until-end --key " + keys.get(2) + formats)
                        .lines())
                .isEqualTo(Collections.nCopies(2, keys.get(2) + "\t" + keys.get(2)));
    }

    @Test
    default void shouldCopyFormattedRecordsAndMarkKeysOfAnotherLength() {
        run("", "topic create mixed --partitions 1").ended(0);
        run("", "topic create mixed-copy --partitions 1").ended(0);
        String input = """
                {"key":9007199254740993,"value":"AP8="}
                {"key":"hex:6162","value":null}
                """;
        run(input, "produce mixed --input json --key-format long --value-format base64")
                .ended(0);

        String printed = run("", "consume mixed --until-end --key-format long --value-format hex -o json")
                .ended(0, "\"key\":\"9007199254740993\"", "\"value\":\"00ff\"", "\"key\":\"hex:6162\"", "is not a long")
                .out();
        run(printed, "produce mixed-copy --input json").ended(0);

        assertThat(run("", "consume mixed-copy --until-end --key-format hex --value-format hex")
                        .lines())
                .containsExactly("0020000000000001\t00ff", "6162\t");
    }

    @Test
    default void shouldSendNothingIfALineOrAnOptionDoesNotFitTheFormat() {
        run("", "topic create counts --partitions 1").ended(0);

        run("1\n\n2147483648\n", "produce counts --value-format int")
                .ended(1, "line 3 has a value that is not an int", "nothing was sent", "2147483647");
        run("1\n", "produce counts --key-format int").ended(2, "requires --key-separator");
        run("", "consume counts --key x --key-format long").ended(2, "--key is not a long");
        run("", "consume counts --key x --group g").ended(2, "--group");

        assertThat(run("", "consume counts --until-end").out()).isEmpty();
    }

    @Test
    default void shouldShowDeadLettersInTheFormats() {
        run("", "topic create numbers.dead --partitions 1").ended(0);
        var failed = new ConsumerRecord<>(
                new RecordOrigin(new TopicPartition("numbers", 0), 1, 0),
                5,
                0,
                Serdes.longs().serialize("", 4711L),
                Serdes.integers().serialize("", -815),
                Headers.empty());
        long offset;
        try (ThalwegClient client = ThalwegClient.connect(bootstrap());
                var producer = client.producer(Serdes.bytes(), Serdes.bytes()).build()) {
            offset = producer.sendAndWait(
                            DeadLetter.write("numbers.dead", failed, "g", DeadLetter.HANDLER, 1, new IOException("x")))
                    .offset();
        }

        run("", "dead-letter list numbers.dead --key-format long").ended(0, " 4711 ");
        run("", "dead-letter show numbers.dead 0:" + offset + " --key-format long --value-format int")
                .ended(0, "key       4711", "value     -815");
    }

    private CommandRun run(String input, String words) {
        return CommandRun.withInput(input, (words + " --bootstrap " + bootstrap()).split(" "));
    }
}

package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Program;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What every client library must manage. A small program for each takes an address, a topic and steps:
 *
 * <ul>
 *   <li>{@code create} makes the topic, with three partitions;
 *   <li>{@code write:CODEC} sends the hundred records of {@link #lines};
 *   <li>{@code read:COUNT} joins the group of the topic's name, prints that many records, and commits.
 * </ul>
 */
final class RoundTrip {
    static final List<String> EVERY_CODEC = List.of("none", "gzip", "snappy", "lz4", "zstd");

    private static final int RECORDS = 100;

    private RoundTrip() {}

    /** Each side reads what the other wrote, and the group goes on where it was. */
    static void check(Cluster cluster, String topic, List<String> codecs, Supplier<Program> client) {
        List<String> written =
                codecs.stream().flatMap(codec -> lines(codec).stream()).toList();
        Program first = client.get().with(cluster.bootstrap(), topic, "create");
        codecs.forEach(codec -> first.with("write:" + codec));
        sameInOrderOfEachKey(first.with("read:" + written.size()).run().lines().toList(), written);
        sameInOrderOfEachKey(cluster.read(topic).stream().map(RoundTrip::line).toList(), written);

        cluster.write(lines("native").stream().map(line -> record(topic, line)).toList());
        Program second = client.get().with(cluster.bootstrap(), topic, "read:" + RECORDS);
        sameInOrderOfEachKey(second.run().lines().toList(), lines("native"));
    }

    /** Key, value and header of a hundred records. */
    static List<String> lines(String codec) {
        return IntStream.range(0, RECORDS)
                .mapToObj(index -> "k" + index + " " + codec + "-" + index + "-" + "x".repeat(100) + " codec=" + codec)
                .toList();
    }

    static String line(ConsumerRecord<String, String> record) {
        return record.key() + " " + record.value() + " "
                + record.headers().asList().stream()
                        .map(header -> header.name() + "=" + header.text())
                        .collect(Collectors.joining(","));
    }

    static ProducerRecord<String, String> record(String topic, String line) {
        String[] words = line.split("[ =]");
        return ProducerRecord.of(topic, words[0], words[1]).header(words[2], words[3]);
    }

    static void sameInOrderOfEachKey(List<String> got, List<String> expected) {
        assertThat(byKey(got)).containsExactlyElementsOf(byKey(expected));
    }

    private static List<String> byKey(List<String> lines) {
        return lines.stream()
                .sorted(Comparator.comparing(line -> line.split(" ")[0]))
                .toList();
    }
}

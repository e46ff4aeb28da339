package io.thalweg.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.metadata.model.TopicDefaults;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log is written as three offsets: where its tiered records begin, where its stored ones begin, and its end. */
final class TierMergeTest {

    private static final TopicShape ORDERS = topic("orders", 1, 1);

    private final List<String> notes = new ArrayList<>();

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a tail continues the tier,             0 10 20,  0 15 15,  0 10 20, 0",
        "the tier has passed the tail,          0 10 20,  0 30 30,  0 30 30, 0",
        "a complete backup needs no tier,       0 0 20,   5 15 15,  0 0 20,  0",
        "the oldest records have expired,       0 10 20,  5 15 15,  5 10 20, 1",
        "the catalog has not seen a trim,       7 10 20,  0 10 10,  7 10 20, 0",
        "a trim has passed the catalog,         15 15 20, 0 10 10,  15 15 20, 0",
        "a trim has passed the backup,          0 0 20,   25 30 30, 25 30 30, 1"
    })
    void shouldRestoreTheLatestRecordsWithoutAGap(
            String situation, String backup, String tier, String expected, int noted) {
        Manifest latest =
                merge(manifest(1, ORDERS, backup), manifest(2, ORDERS, tier)).latest();

        assertThat(offsets(latest)).as(situation).containsExactly(expected);
        assertThat(notes).hasSize(noted);
    }

    @Test
    void shouldEndWithASelectedBackup() {
        TierMerge merge = merge(manifest(1, ORDERS, "0 10 20"), manifest(2, ORDERS, "0 30 30"));

        assertThat(offsets(merge.asBackedUp())).containsExactly("0 10 20");
    }

    @Test
    void shouldRejectACatalogThatEndsBelowTheTail() {
        TierMerge merge = merge(manifest(2, ORDERS, "0 10 20"), manifest(1, ORDERS, "0 5 5"));

        assertThatThrownBy(merge::latest).hasMessageContaining("the catalog ends at offset 5");
    }

    @Test
    void shouldNotApplyTheProgressOfADeletedTopicToItsSuccessor() {
        Manifest latest = merge(manifest(1, ORDERS, "0 10 20"), manifest(2, topic("orders", 2, 1), "0 5 5"))
                .latest();

        assertThat(offsets(latest)).containsExactly("0 5 5");
        assertThat(latest.only(topic -> true).groupCount()).isZero();
        assertThat(notes).anyMatch(note -> note.contains("was recreated"));
    }

    @Test
    void shouldKeepAddedPartitionsWhateverTheClocksSay() {
        Manifest latest = merge(manifest(2, ORDERS, "0 0 20"), manifest(1, topic("orders", 1, 2), "0 5 5"))
                .latest();

        assertThat(offsets(latest)).containsExactly("0 0 20", "0 5 5");
        assertThat(latest.only(topic -> true).groupCount()).isEqualTo(2);
    }

    @Test
    void shouldReportTopicsThatOnlyOneSideHas() {
        Manifest latest = merge(manifest(1, ORDERS, "0 10 20"), manifest(2, topic("new", 2, 1), "0 5 5"))
                .latest();

        assertThat(offsets(latest)).containsExactly("0 5 5", "10 10 20");
        assertThat(notes.toString()).contains("no backup covers topic new", "topic orders lacks tiered records");
    }

    private TierMerge merge(Manifest backup, Manifest catalog) {
        return new TierMerge(backup, catalog, (topic, note) -> notes.add(note));
    }

    private static TopicShape topic(String name, long id, int partitions) {
        return new TopicShape(name, new UUID(0, id), partitions, 1, Map.of());
    }

    private static Manifest manifest(long seconds, TopicShape topic, String offsets) {
        long[] at = Stream.of(offsets.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        List<Manifest.Log> logs = topic.logs().stream()
                .map(name -> new Manifest.Log(name, at[0], at[1], at[2], 1, List.of()))
                .toList();
        TopicPartition first = topic.log(0).partition();
        return new Manifest(
                "id",
                "cluster",
                Instant.ofEpochSecond(seconds),
                List.of(new Manifest.Topic(topic, logs)),
                Map.of("group", Map.of(first, CommittedOffset.of(3))),
                Map.of("queue", new QueueCopy(Map.of(), Map.of(first, 3L), Map.of())),
                null,
                GroupSettings.NONE,
                List.of(),
                TopicDefaults.NONE);
    }

    private static Stream<String> offsets(Manifest manifest) {
        return manifest.logs().stream().map(log -> log.tieredFrom() + " " + log.start() + " " + log.end());
    }
}

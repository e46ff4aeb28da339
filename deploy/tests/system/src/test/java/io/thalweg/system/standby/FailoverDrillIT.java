package io.thalweg.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.standby.Bank.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The source of a continuous mirror is killed together with its {@link Bank}, which then continues on the standby. */
final class FailoverDrillIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void shouldKeepTheBalancesAcrossAFailover() throws IOException {
        drill(1);
    }

    @Test
    @ReleaseOnly("starts four brokers; TransactionsIT and the simulator also take cuts across brokers")
    void shouldKeepTheBalancesWhenThreeBrokersAreLostOneAfterAnother() throws IOException {
        drill(3);
    }

    private void drill(int brokers) throws IOException {
        try (var sites = new Sites(directory, brokers)) {
            sites.start();
            createTopics(sites);
            sites.mirror(sites.source.bootstrap());
            Process bank = openBank(sites);
            try (ThalwegClient standby = Sites.connect(sites.standby.bootstrap())) {
                List<Entry> mirrored = awaitProgress(sites, standby);
                if (brokers > 1) {
                    sites.source.broker(1).kill();
                    mirrored = awaitProgress(sites, standby);
                }

                sites.source.all().forEach(BrokerProcess::kill);
                bank.destroyForcibly();
                assertThat(sites.promote()).contains("PROMOTED AT CUT", "AGE", "yes");

                List<Entry> promoted = entries(standby, "entries");
                assertThat(promoted)
                        .as("whole transactions, and the input of every statement line")
                        .containsExactlyInAnyOrderElementsOf(
                                expected(promoted.stream().map(Entry::transfer)))
                        .containsAll(mirrored)
                        .containsAll(entries(standby, "statements"))
                        .anyMatch(entry -> entry.transfer() < 0);
                continueOn(sites, standby, promoted);
            }
            assertThat(sites.standby.alarms()).isEmpty();
        }
    }

    private static void createTopics(Sites sites) {
        try (ThalwegClient source = Sites.connect(sites.source.bootstrap())) {
            Bank.TOPICS.forEach(topic -> source.admin()
                    .createTopic(NewTopic.named(topic).partitions(Bank.PARTITIONS))
                    .join());
        }
    }

    private static Process openBank(Sites sites) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return sites.launch(
                "bank",
                List.of(
                        java,
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Bank.class.getName(),
                        sites.source.bootstrap()));
    }

    /** Waits until three more cuts have moved the offsets of the last listener, and returns the standby's entries. */
    private static List<Entry> awaitProgress(Sites sites, ThalwegClient standby) {
        Set<Map<TopicPartition, CommittedOffset>> seen = new HashSet<>();
        sites.await("mirrored offsets", () -> seen.add(committed(standby, "reporting")) && seen.size() > 3);
        return entries(standby, "entries");
    }

    /** Customers repeat the orders that the standby lacks, and place some more. */
    private static void continueOn(Sites sites, ThalwegClient standby, List<Entry> promoted) {
        Set<Long> ordered = read(standby, "transfers").stream()
                .map(order -> Long.valueOf(order.value()))
                .collect(Collectors.toSet());
        long total = Collections.max(ordered) + 20;
        var customers = standby.producer(Serdes.string(), Serdes.string()).build();
        LongStream.range(0, total)
                .filter(transfer -> !ordered.contains(transfer))
                .forEach(transfer -> Bank.order(customers, transfer));
        Bank.startListeners(standby);
        awaitFinished(sites, standby, "booking", "transfers");
        awaitFinished(sites, standby, "reporting", "entries");

        List<Entry> expected = expected(Stream.concat(
                LongStream.range(0, total).boxed(),
                promoted.stream().map(Entry::transfer).filter(transfer -> transfer < 0)));
        for (String topic : List.of("entries", "statements")) {
            List<Entry> found = entries(standby, topic);
            assertThat(balances(found)).as("the balances by %s", topic).isEqualTo(balances(expected));
            assertThat(found).as(topic).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private static void awaitFinished(Sites sites, ThalwegClient client, String group, String topic) {
        List<ConsumerRecord<String, String>> input = read(client, topic);
        sites.await("the commits of " + group, () -> {
            Map<TopicPartition, CommittedOffset> offsets = committed(client, group);
            return input.stream()
                    .allMatch(each -> offsets.getOrDefault(each.topicPartition(), CommittedOffset.of(0))
                                    .offset()
                            > each.offset());
        });
    }

    private static Map<TopicPartition, CommittedOffset> committed(ThalwegClient client, String group) {
        return client.admin().describeGroup(group).join().committed();
    }

    private static List<Entry> expected(Stream<Long> transfers) {
        return transfers.distinct().map(Bank::entries).flatMap(List::stream).toList();
    }

    private static Map<String, Long> balances(List<Entry> entries) {
        return entries.stream().collect(Collectors.toMap(Entry::account, Entry::amount, Long::sum));
    }

    private static List<Entry> entries(ThalwegClient client, String topic) {
        return read(client, topic).stream()
                .map(each -> Entry.parse(Objects.requireNonNull(each.value())))
                .toList();
    }

    private static List<ConsumerRecord<String, String>> read(ThalwegClient client, String topic) {
        Map<TopicPartition, ListedOffset> ends = client.admin()
                .listOffsets(IntStream.range(0, Bank.PARTITIONS)
                        .boxed()
                        .collect(Collectors.toMap(
                                index -> new TopicPartition(topic, index), index -> Position.latest())))
                .join();
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var reader = client.consumer(Serdes.string(), Serdes.string()).build()) {
            reader.assign(ends.keySet());
            Patience.await("the end of " + topic, Sites.PATIENCE, () -> {
                reader.poll(Duration.ofMillis(100)).forEach(records::add);
                return ends.entrySet().stream()
                        .allMatch(end ->
                                reader.position(end.getKey()) >= end.getValue().highWatermark());
            });
        }
        return records;
    }
}

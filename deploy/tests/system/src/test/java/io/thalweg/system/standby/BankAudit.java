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
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.standby.Bank.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Starts a {@link Bank} in one cluster, and checks its books in another. */
final class BankAudit {

    private BankAudit() {}

    static void createTopics(Sites sites) {
        try (ThalwegClient source = sites.connect(sites.source)) {
            Bank.TOPICS.forEach(topic -> source.admin()
                    .createTopic(NewTopic.named(topic).partitions(Bank.PARTITIONS))
                    .join());
        }
    }

    static Process openBank(Sites sites) throws IOException {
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
                        sites.source.bootstrap(),
                        sites.secret()));
    }

    /** Returns the entries, which must be whole transactions, and include the input of every statement line. */
    static List<Entry> consistentEntries(ThalwegClient client) {
        List<Entry> found = entries(client, "entries");
        assertThat(found)
                .as("whole transactions, and the input of every statement line")
                .containsExactlyInAnyOrderElementsOf(expected(found.stream().map(Entry::transfer)))
                .containsAll(entries(client, "statements"))
                .anyMatch(entry -> entry.transfer() < 0);
        return found;
    }

    /** Customers repeat the orders that the standby lacks, and place some more. */
    static void continueOn(Sites sites, ThalwegClient standby, List<Entry> promoted) {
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

    static Map<TopicPartition, CommittedOffset> committed(ThalwegClient client, String group) {
        return client.admin().describeGroup(group).join().committed();
    }

    private static List<Entry> expected(Stream<Long> transfers) {
        return transfers.distinct().map(Bank::entries).flatMap(List::stream).toList();
    }

    private static Map<String, Long> balances(List<Entry> entries) {
        return entries.stream().collect(Collectors.toMap(Entry::account, Entry::amount, Long::sum));
    }

    static List<Entry> entries(ThalwegClient client, String topic) {
        return read(client, topic).stream()
                .map(each -> Entry.parse(Objects.requireNonNull(each.value())))
                .toList();
    }

    static List<ConsumerRecord<String, String>> read(ThalwegClient client, String topic) {
        Map<TopicPartition, ListedOffset> ends = client.admin()
                .listOffsets(IntStream.range(
                                0,
                                client.admin()
                                        .describeTopic(topic)
                                        .join()
                                        .partitions()
                                        .size())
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

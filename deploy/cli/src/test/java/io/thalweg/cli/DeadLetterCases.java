package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.cli.deadletter.LetterFilter;
import io.thalweg.cli.deadletter.LetterLog;
import io.thalweg.cli.deadletter.LetterResolver;
import io.thalweg.cli.deadletter.LetterSelection;
import io.thalweg.cli.deadletter.PartitionReader;
import io.thalweg.cli.deadletter.command.ConsumerReader;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code thalweg dead-letter} beside real listeners. It runs within a test that has a broker already. */
interface DeadLetterCases {
    String bootstrap();

    @Test
    default void shouldListShowAndSendBackDeadLettersOnceAndToTheirGroupOnly() {
        try (ThalwegClient client = ThalwegClient.connect(bootstrap())) {
            client.admin().createTopic(NewTopic.named("parcels")).join();
            Producer<String, String> producer =
                    client.producer(Serdes.string(), Serdes.string()).build();
            Stream.of("a", "b\u001b", "c", "d")
                    .forEach(value -> producer.send(
                            ProducerRecord.of("parcels", "k", value).header("shop", "north")));
            AtomicBoolean broken = new AtomicBoolean(true);
            List<String> shipped = new CopyOnWriteArrayList<>();
            List<String> audited = new CopyOnWriteArrayList<>();
            ListenerBuilder<String, String> listeners =
                    client.listener(Serdes.string(), Serdes.string()).topics("parcels");
            listeners.group("audit").start((record, out) -> audited.add(String.valueOf(record.value())));
            Listener shipping = listeners
                    .group("shipping")
                    .retry(Retry.none())
                    .deadLetters("parcels.dead")
                    .start((record, out) -> {
                        if (broken.get()) {
                            throw new IOException("no truck for " + record.value());
                        }
                        shipped.add(record.value() + record.headers());
                    });
            await().atMost(Duration.ofMinutes(1)).until(() -> shipping.health().deadLetters() == 4);
            broken.set(false);

            List<String> ids = waiting();
            assertThat(ids).hasSize(4);
            assertThat(letters("show", ids.get(1))
                            .ended(0, "parcels-0", "shop=north", "base64:Yhs=", "no truck")
                            .out())
                    .doesNotContain("\u001b");
            letters("list", "--limit", "1").ended(0, "IOException: no truck for a", "more than 1");
            letters("redeliver").ended(0, "nothing was changed");
            letters("redeliver", ids.get(2), "--yes").ended(0, "1 sent back");
            letters("redeliver", ids.get(0), ids.get(2), "--yes").ended(3, "no waiting dead letter " + ids.get(2));
            letters("discard", "--error", "for b", "--yes").ended(0, "1 discarded");
            assertThat(waiting()).containsExactly(ids.get(0), ids.get(3));
            letters("redeliver", "--group", "audit", "--yes").ended(0, "0 sent back");
            letters("redeliver", "--yes").ended(0, "2 sent back");
            assertThat(waiting()).isEmpty();
            letters("list", "--all").ended(0, "resolved");
            letters("show", "0:999").ended(3, "DEAD_LETTER_NOT_FOUND");
            letters("show", "seven").ended(2, "PARTITION:OFFSET");

            producer.send("parcels", "k", "end");
            await().atMost(Duration.ofMinutes(1)).until(() -> shipped.contains("end[]") && audited.contains("end"));
            assertThat(shipped).containsExactly("c[shop=north]", "a[shop=north]", "d[shop=north]", "end[]");
            assertThat(audited).hasSize(5);
            assertOtherReadersSkipTheRedeliveries(client);

            run("group delete parcels.dead.resolved").ended(4, "would be redelivered again");
            run("group delete parcels.dead --prefix --yes").ended(0, "0 deleted");
            assertThat(waiting()).isEmpty();
        }
    }

    private void assertOtherReadersSkipTheRedeliveries(ThalwegClient client) {
        assertThat(run("consume parcels --until-end").lines()).hasSize(5);
        assertThat(run("consume parcels --group export --until-end").lines()).hasSize(5);
        try (var consumer = client.consumer(Serdes.string(), Serdes.string())
                .group("billing")
                .build()) {
            List<Long> offsets = new ArrayList<>();
            consumer.subscribe(List.of("parcels"));
            while (offsets.size() < 5) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> offsets.add(record.offset()));
            }
            assertThat(offsets).map(offset -> offset - offsets.getFirst()).containsExactly(0L, 1L, 2L, 3L, 7L);
        }
    }

    @Test
    default void shouldRedeliverInOrderARecordThatFitsOnlyWhenCompressed() {
        run("topic create packed --config max.message.bytes=10000").ended(0);
        List<String> values = List.of("before", "line".repeat(10_000), "after");
        try (ThalwegClient client = ThalwegClient.connect(bootstrap())) {
            var producer = client.producer(Serdes.string(), Serdes.string())
                    .compression(Compression.ZSTD)
                    .build();
            storeLetters(
                    client,
                    "packed.dead",
                    values.stream()
                            .map(value -> record(
                                    "packed",
                                    producer.sendAndWait(ProducerRecord.of("packed", "k", value))
                                            .offset(),
                                    value))
                            .toList());
        }

        run("dead-letter redeliver packed.dead --yes").ended(0, "3 sent back");

        assertThat(run("consume packed --group workers --until-end").ended(0).lines())
                .hasSize(6)
                .endsWith(values.toArray(String[]::new));
    }

    @Test
    default void shouldLeaveTheLettersOfACompactedTopicWaitingAndSendTheOthers() {
        try (ThalwegClient client = ThalwegClient.connect(bootstrap())) {
            run("topic create balances --partitions 1 --config cleanup.policy=compact")
                    .ended(0);
            run("topic create transfers --partitions 1").ended(0);
            var old = store(client, "balances", "old");
            store(client, "balances", "new");
            storeLetters(client, "bank.dead", List.of(old, store(client, "transfers", "t1")));

            run("dead-letter redeliver bank.dead").ended(0, "0:0 cannot be redelivered");
            run("dead-letter redeliver bank.dead --yes").ended(4, "1 sent back", "TOPIC_COMPACTED");
            run("dead-letter redeliver bank.dead --yes --to balances").ended(4, "0 sent back", "TOPIC_COMPACTED");

            assertThat(run("consume balances --until-end").lines()).containsExactly("old", "new");
            assertThat(run("consume transfers --group workers --until-end").lines())
                    .containsExactly("t1", "t1");
            assertThat(run("dead-letter list bank.dead -o json").json()).hasSize(1);
        }
    }

    @Test
    default void shouldLeaveTheLettersOfAnIndexedTopicWaiting() {
        try (ThalwegClient client = ThalwegClient.connect(bootstrap())) {
            run("topic create ledgers --partitions 1 --config key.index=true").ended(0);
            storeLetters(client, "ledgers.dead", List.of(store(client, "ledgers", "old")));
            store(client, "ledgers", "new");

            run("dead-letter redeliver ledgers.dead --yes").ended(4, "0 sent back", "TOPIC_INDEXED");
            run("dead-letter redeliver ledgers.dead --yes --to ledgers").ended(4, "0 sent back", "TOPIC_INDEXED");

            assertThat(run("consume ledgers --until-end").lines()).containsExactly("old", "new");
        }
    }

    @Test
    default void shouldSendALetterWithoutAMatchingOriginalOnlyToANamedTopic() {
        try (ThalwegClient client = ThalwegClient.connect(bootstrap())) {
            run("topic create payroll --partitions 1").ended(0);
            long offset = store(client, "payroll", "100").offset();
            storeLetters(
                    client,
                    "wages.dead",
                    List.of(
                            record("payroll", offset, "999"),
                            record("payroll", 1_000, "998"),
                            record("no such topic", 1, "997"),
                            record("__coordinator", 1, "996")));

            JsonNode result = run("dead-letter redeliver wages.dead --yes -o json")
                    .ended(4)
                    .json();
            assertThat(result.findValuesAsString("reason"))
                    .containsExactly(
                            "ORIGINAL_NOT_FOUND", "ORIGINAL_NOT_FOUND", "SOURCE_NOT_FOUND", "SOURCE_NOT_FOUND");
            assertThat(run("consume payroll --until-end").lines()).containsExactly("100");

            run("dead-letter redeliver wages.dead 0:1 --yes --to payroll").ended(0, "1 sent back");
            assertThat(run("consume payroll --group workers --until-end").lines())
                    .containsExactly("100", "998");
        }
    }

    @Test
    default void shouldRedeliverTheOriginalOfAReference() {
        try (ThalwegClient client = ThalwegClient.connect(bootstrap());
                var producer = client.producer(Serdes.bytes(), Serdes.bytes()).build()) {
            run("topic create scans --partitions 1").ended(0);
            run("topic create scans.dead --partitions 1").ended(0);
            var letter = letter("scans.dead", store(client, "scans", "image"));
            producer.sendAndWait(
                    DeadLetter.shrink(letter).flatMap(DeadLetter::shrink).orElseThrow());

            run("dead-letter show scans.dead 0:0").ended(0, "not stored", "cause     java.io.IOException: disk");
            run("dead-letter redeliver scans.dead --error disk --yes --to scans")
                    .ended(0, "1 sent back");

            assertThat(run("consume scans --group workers --until-end").lines()).containsExactly("image", "image");
        }
    }

    @Test
    default void shouldNotRedeliverALetterThatAnotherRunIsDiscarding() throws Exception {
        run("topic create contested --partitions 1").ended(0);
        run("topic create contested.dead --partitions 2").ended(0);
        var first = new FutureTask<CommandRun>(() -> run("dead-letter redeliver contested.dead --yes"));
        var second = new FutureTask<CommandRun>(() -> run("dead-letter redeliver contested.dead --yes"));
        try (ThalwegClient client = ThalwegClient.connect(bootstrap());
                var producer = client.producer(Serdes.bytes(), Serdes.bytes()).build();
                var reader = ConsumerReader.forRanges(client, Duration.ofMinutes(1))) {
            producer.sendAndWait(letter("contested.dead", store(client, "contested", "once")));
            var startsRivals = new AtomicBoolean();
            PartitionReader overtaken = (partition, offset) -> {
                if (startsRivals.getAndSet(false)) {
                    Thread.ofPlatform().start(first);
                    Thread.ofPlatform().start(second);
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> first.isDone() || members(client, "contested.dead.resolved") == 3);
                }
                return reader.read(partition, offset);
            };
            try (var log = new LetterLog(client, overtaken, "contested.dead")) {
                var all = new LetterSelection(Set.of(), new LetterFilter(null, ""), null, log.ends());
                var discard = new LetterResolver(log, all, null);
                discard.plan();
                startsRivals.set(true);
                assertThat(discard.apply().letters()).isEqualTo(1);
            }
        }

        first.get().ended(0, "0 sent back");
        second.get().ended(0, "0 sent back");
        assertThat(run("consume contested --group workers --until-end").lines()).containsExactly("once");
    }

    private static int members(ThalwegClient client, String group) {
        return client.admin().describeGroup(group).join().members().size();
    }

    private static ConsumerRecord<byte[], byte[]> store(ThalwegClient client, String topic, String value) {
        try (var producer = client.producer(Serdes.string(), Serdes.string()).build()) {
            return record(
                    topic,
                    producer.sendAndWait(ProducerRecord.of(topic, "k", value)).offset(),
                    value);
        }
    }

    private static ConsumerRecord<byte[], byte[]> record(String topic, long offset, String value) {
        var origin = new RecordOrigin(new TopicPartition(topic, 0), 1, 0);
        return new ConsumerRecord<>(origin, offset, 0, "k".getBytes(UTF_8), value.getBytes(UTF_8), Headers.empty());
    }

    private static ProducerRecord<byte[], byte[]> letter(String topic, ConsumerRecord<byte[], byte[]> failed) {
        var failure = new IllegalStateException("failed", new IOException("disk"));
        return DeadLetter.write(topic, failed, "workers", DeadLetter.HANDLER, 1, failure);
    }

    private void storeLetters(ThalwegClient client, String topic, List<ConsumerRecord<byte[], byte[]>> failed) {
        run("topic create " + topic + " --partitions 1").ended(0);
        try (var producer = client.producer(Serdes.bytes(), Serdes.bytes()).build()) {
            failed.forEach(record -> producer.sendAndWait(letter(topic, record)));
        }
    }

    private CommandRun run(String words) {
        return CommandRun.of((words + " --bootstrap " + bootstrap()).split(" "));
    }

    private List<String> waiting() {
        return letters("list", "-o", "json").ended(0).json().findValues("id").stream()
                .map(JsonNode::asString)
                .toList();
    }

    private CommandRun letters(String command, String... more) {
        return CommandRun.of(Stream.concat(
                        Stream.of("dead-letter", command, "parcels.dead", "--bootstrap", bootstrap()), Stream.of(more))
                .toArray(String[]::new));
    }
}

package io.thalweg.compatibility.share;

import static io.thalweg.compatibility.share.ShareGroup.EXPLICIT;
import static io.thalweg.compatibility.share.ShareGroup.RECORD_LIMIT;
import static io.thalweg.compatibility.share.ShareGroup.next;
import static io.thalweg.compatibility.share.ShareGroup.poll;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's Java share consumer against three brokers. */
@ExtendWith(SharedCluster.class)
final class ShareConsumerIT {

    private static final String SLOW = "the test of order by key covers the main path";

    private final Cluster cluster;

    ShareConsumerIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldKeepTheOrderOfEachKeyThroughRetriesAndDeadLetters() {
        cluster.admin()
                .createTopic(NewTopic.named("ordered-dead").config("errors.deadletterqueue.group.enable", "true"))
                .join();
        List<String> seen = new ArrayList<>();
        try (var group = new ShareGroup(
                        cluster,
                        "ordered",
                        3,
                        "order=key",
                        "share.delivery.count.limit=3",
                        "errors.deadletterqueue.topic.name=ordered-dead",
                        "errors.deadletterqueue.copy.record.enable=true");
                var consumer = group.consumer(EXPLICIT, "fetch.max.wait.ms=50")) {
            group.write(List.of("a1", "b1", "c1", "a2-once", "b2-always", "c2-rejected", "a3", "b3", "c3"));

            poll(
                    consumer,
                    record -> {
                        seen.add(record.value() + " " + record.deliveryCount().orElseThrow());
                        consumer.acknowledge(record, outcome(record));
                    },
                    () -> seen.containsAll(List.of("a3 1", "b3 1", "c3 1")));

            assertThat(consumer.commitSync().values()).containsOnly(Optional.empty());
            group.awaitLag(0);
        }

        assertThat(ofKey(seen, "a")).containsExactly("a1 1", "a2-once 1", "a2-once 2", "a3 1");
        assertThat(ofKey(seen, "b")).containsExactly("b1 1", "b2-always 1", "b2-always 2", "b2-always 3", "b3 1");
        assertThat(ofKey(seen, "c")).containsExactly("c1 1", "c2-rejected 1", "c3 1");
        assertThat(cluster.values("ordered-dead")).containsExactlyInAnyOrder("b2-always", "c2-rejected");
    }

    @Test
    void shouldRetryARejectedJobAndGetOnlyItsOwnRedeliveriesWithDefaultSettings() {
        List<String> seen = new ArrayList<>();
        try (var group = new ShareGroup(cluster, "plain", 1);
                var consumer = group.consumer(EXPLICIT, "fetch.max.wait.ms=50")) {
            cluster.write(Stream.of("audit", "plain", "billing")
                    .map(target -> io.thalweg.client.api.producer.ProducerRecord.of("plain", "k", target)
                            .header("thalweg.redelivery", "plain/" + target))
                    .toList());

            poll(
                    consumer,
                    record -> {
                        seen.add(record.value());
                        consumer.acknowledge(record, seen.size() < 3 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
                    },
                    () -> seen.size() == 3);
            consumer.commitSync();

            group.awaitLag(0);
        }
        assertThat(seen).containsOnly("plain");
        var partition = new TopicPartition("plain", 0);
        try (var reader = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringDeserializer(), new StringDeserializer())) {
            reader.assign(List.of(partition));
            reader.seek(partition, 0);
            while (reader.position(partition) < 3) {
                assertThat(reader.poll(Duration.ofMillis(100))).isEmpty();
            }
        }
    }

    private static AcknowledgeType outcome(ConsumerRecord<String, String> record) {
        String value = record.value();
        if (value.endsWith("always")
                || value.endsWith("once") && record.deliveryCount().orElseThrow() == 1) {
            return AcknowledgeType.RELEASE;
        }
        return value.endsWith("rejected") ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
    }

    @Test
    @ReleaseOnly(SLOW)
    void shouldDeliverTheRecordsOfBothProducersOnceInImplicitMode() {
        List<String> written = values(20_000);
        List<String> seen = new ArrayList<>();
        try (var group = new ShareGroup(cluster, "implicit", 3);
                var consumer = group.consumer()) {
            group.write(written.subList(0, 10_000));
            cluster.write(written.stream()
                    .skip(10_000)
                    .map(value -> io.thalweg.client.api.producer.ProducerRecord.of(group.name, value, value))
                    .toList());

            poll(consumer, record -> seen.add(record.value()), () -> seen.size() >= written.size());
            consumer.commitSync();

            group.awaitLag(0);
        }
        assertThat(seen.stream().sorted())
                .containsExactlyElementsOf(written.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    void shouldLoseNoRecordAndRepeatNoAcknowledgedOneWhenABrokerIsKilled(String order) {
        List<String> written = values(1_000);
        Set<String> confirmed = new HashSet<>();
        List<String> seen = new ArrayList<>();
        try (var group = new ShareGroup(
                        cluster, "killed-" + order, 3, "order=" + order, "share.record.lock.duration.ms=3000");
                var consumer = group.consumer(RECORD_LIMIT, "max.poll.records=20")) {
            group.write(written);
            boolean killed = false;
            while (!seen.containsAll(written)) {
                List<ConsumerRecord<String, String>> records = next(consumer);
                if (!killed && seen.size() > 200) {
                    cluster.killLeader(group.name);
                    killed = true;
                }
                List<String> values =
                        records.stream().map(ConsumerRecord::value).toList();
                assertThat(values).noneMatch(confirmed::contains);
                seen.addAll(values);
                var results = consumer.commitSync();
                if (!results.isEmpty() && results.values().stream().allMatch(Optional::isEmpty)) {
                    confirmed.addAll(values);
                }
            }
        }
        assertThat(confirmed).hasSizeGreaterThan(written.size() / 2);
        if (order.equals("key")) {
            assertThat(written)
                    .allSatisfy(
                            key -> assertThat(ofKey(seen, key.substring(0, 1))).isSorted());
        }
    }

    /** With the full wait at each idle broker, this would take hours. */
    @Test
    @ReleaseOnly(SLOW)
    void shouldNotKeepAStrictConsumerAtABrokerWithoutRecords() {
        List<String> seen = new ArrayList<>();
        try (var group = new ShareGroup(cluster, "skewed", 3);
                var consumer = group.consumer(RECORD_LIMIT, "max.poll.records=1", "fetch.max.wait.ms=25000")) {
            group.send(values(50).stream()
                    .map(value -> new ProducerRecord<>(group.name, 0, "k", value))
                    .toList());

            poll(consumer, record -> seen.add(record.value()), () -> seen.size() == 50);
        }
        assertThat(seen).containsExactlyElementsOf(values(50));
    }

    @Test
    @ReleaseOnly(SLOW)
    void shouldReturnTheRecordsOfAClosedConsumerBeforeTheirLocksExpire() {
        List<String> written = values(300);
        Set<String> seen = new HashSet<>();
        try (var group = new ShareGroup(cluster, "closed", 3, "share.record.lock.duration.ms=3600000")) {
            group.write(written);
            try (var first = group.consumer(EXPLICIT)) {
                next(first);
            }
            try (var second = group.consumer()) {
                poll(second, record -> seen.add(record.value()), () -> seen.containsAll(written));
            }
        }
    }

    @Test
    @ReleaseOnly("waits for locks to expire")
    void shouldKeepARenewedLockAndReportAnExpiredOne() {
        try (var group = new ShareGroup(cluster, "renewed", 1, "share.record.lock.duration.ms=2000");
                var holder = group.consumer(EXPLICIT)) {
            group.write(List.of("slow"));
            ConsumerRecord<String, String> record = next(holder).get(0);
            assertThat(holder.acquisitionLockTimeoutMs()).contains(2_000);
            try (var other = group.consumer("fetch.max.wait.ms=50")) {
                for (int renewal = 0; renewal < 10; renewal++) {
                    holder.acknowledge(record, AcknowledgeType.RENEW);
                    assertThat(holder.commitSync().values()).containsExactly(Optional.empty());
                    record = next(holder).get(0);
                    assertThat(other.poll(Duration.ofMillis(400))).isEmpty();
                }

                assertThat(next(other).get(0).deliveryCount()).contains((short) 2);
                holder.acknowledge(record);
                assertThat(holder.commitSync().values())
                        .singleElement()
                        .satisfies(error -> assertThat(error).containsInstanceOf(InvalidRecordStateException.class));
            }
        }
    }

    @Test
    @ReleaseOnly("waits for records to become due")
    void shouldDeliverNothingBeforeItsTimeOrItsBackOff() {
        try (var group = new ShareGroup(cluster, "timed", 1, "schedule=timestamp", "retry.backoff.ms=1000");
                var consumer = group.consumer(EXPLICIT)) {
            long due = System.currentTimeMillis() + 3_000;
            group.send(List.of(new ProducerRecord<>(group.name, 0, due, "k", "later")));

            ConsumerRecord<String, String> record = next(consumer).get(0);
            long released = System.currentTimeMillis();
            consumer.acknowledge(record, AcknowledgeType.RELEASE);
            next(consumer);

            assertThat(released).isGreaterThanOrEqualTo(due);
            assertThat(System.currentTimeMillis() - released).isGreaterThanOrEqualTo(1_000);
        }
    }

    /** The values of each of 26 keys are in ascending order. */
    private static List<String> values(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> "%c%05d".formatted('a' + number % 26, number))
                .toList();
    }

    private static List<String> ofKey(List<String> values, String key) {
        return values.stream().filter(value -> value.startsWith(key)).toList();
    }
}

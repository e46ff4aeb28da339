package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.EndSight;
import io.thalweg.system.chaos.history.Sight;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's Java client, on the Kafka port.
 *
 * @param groupProtocol {@code classic} or {@code consumer}
 */
public record KafkaLibrary(String bootstrap, String groupProtocol, Topic topic, Recorder recorder)
        implements ClientLibrary {
    static final Duration POLL = Duration.ofMillis(200);

    private static final Duration PATIENT = Duration.ofMinutes(1);
    private static final int REQUEST_MILLIS = 5_000;
    private static final int SESSION_MILLIS = 20_000;
    private static final long PROBE_PAUSE_MILLIS = 50;

    /**
     * When a batch expires, this client gives those that are still under way a new epoch and sequence (KAFKA-14397),
     * and no broker can know them again. So a writer either has one request under way, or lets nothing expire.
     */
    @Override
    public Runnable writer(int id, Duration delivery) {
        Map<String, Object> settings = settings("writer-" + id);
        if (delivery.compareTo(PATIENT) < 0) {
            settings.put("delivery.timeout.ms", (int) delivery.toMillis());
            settings.put("max.in.flight.requests.per.connection", 1);
        } else {
            settings.put("delivery.timeout.ms", Integer.MAX_VALUE);
        }
        settings.put("request.timeout.ms", (int) Math.min(REQUEST_MILLIS, delivery.toMillis() / 2));
        settings.put("max.block.ms", delivery.toMillis());
        settings.put("compression.type", id % 2 == 0 ? "lz4" : "none");
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new LongSerializer());
        return new KafkaWriter(producer, id, topic, recorder)::end;
    }

    @Override
    public Runnable reader(int id) {
        String name = "reader-" + id;
        return reader(name, topic, settings(name), recorder::sight);
    }

    Runnable reader(String name, Topic read, Map<String, Object> settings, Consumer<Sight> sink) {
        KafkaConsumer<String, Long> consumer = consumer(settings);
        consumer.assign(partitions(read));
        Worker.Step step = () -> consumer.poll(POLL)
                .forEach(record -> sink.accept(new Sight(
                        name,
                        record.partition(),
                        record.offset(),
                        record.value(),
                        record.leaderEpoch().orElse(-1))));
        return Worker.start(name, recorder, step, consumer::close)::end;
    }

    @Override
    public Runnable endProbe() {
        Admin admin = Admin.create(settings("end-probe"));
        return Worker.start("end-probe", recorder, () -> PROBE_PAUSE_MILLIS, () -> askForEnds(admin), admin::close)
                ::end;
    }

    private void askForEnds(Admin admin) throws InterruptedException {
        for (TopicPartition partition : partitions(topic)) {
            long invoked = System.nanoTime();
            try {
                long end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition)
                        .get()
                        .offset();
                recorder.end(new EndSight(partition.partition(), invoked, end));
            } catch (ExecutionException e) {
                recorder.failure(
                        "end " + Objects.requireNonNull(e.getCause()).getClass().getSimpleName());
            }
        }
    }

    @Override
    public Runnable member(int id, GroupRecorder group) {
        String name = "member-" + id;
        return new KafkaMember(consumer(memberSettings(name, GroupLoad.GROUP)), name, topic, recorder, group)::end;
    }

    @Override
    public TransactionLibrary transactions() {
        return new KafkaTransactions(this);
    }

    Map<String, Object> memberSettings(String name, String group) {
        Map<String, Object> settings = settings(name);
        settings.put("group.id", group);
        settings.put("group.protocol", groupProtocol);
        if (groupProtocol.equals("classic")) {
            settings.put("session.timeout.ms", SESSION_MILLIS);
            settings.put("heartbeat.interval.ms", 500);
        }
        return settings;
    }

    static KafkaConsumer<String, Long> consumer(Map<String, Object> settings) {
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer());
    }

    Map<String, Object> settings(String name) {
        return new HashMap<>(Map.of(
                "bootstrap.servers", bootstrap,
                "client.id", name,
                "request.timeout.ms", REQUEST_MILLIS,
                "default.api.timeout.ms", 2 * REQUEST_MILLIS));
    }

    private static List<TopicPartition> partitions(Topic topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
    }
}

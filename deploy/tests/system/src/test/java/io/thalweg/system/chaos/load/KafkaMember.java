package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.Commit;
import io.thalweg.system.chaos.history.Delivery;
import io.thalweg.system.chaos.history.Grant;
import io.thalweg.system.chaos.history.Outcome;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;

/** As {@link Member}, with Kafka's consumer. */
final class KafkaMember implements ConsumerRebalanceListener {
    private static final long COMMIT_NANOS = 250_000_000;

    private final KafkaConsumer<String, Long> consumer;
    private final String name;
    private final Recorder recorder;
    private final GroupRecorder group;
    private final Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
    private final Worker worker;
    private long committedNanos = System.nanoTime();

    KafkaMember(
            KafkaConsumer<String, Long> consumer, String name, Topic topic, Recorder recorder, GroupRecorder group) {
        this.consumer = consumer;
        this.name = name;
        this.recorder = recorder;
        this.group = group;
        consumer.subscribe(List.of(topic.name()), this);
        this.worker = Worker.start(name, recorder, this::step, consumer::close);
    }

    void end() {
        worker.end();
    }

    private void step() {
        for (ConsumerRecord<String, Long> record : consumer.poll(KafkaLibrary.POLL)) {
            group.delivery(new Delivery(name, record.partition(), record.offset(), System.nanoTime()));
            next.put(
                    new TopicPartition(record.topic(), record.partition()),
                    new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""));
        }
        if (System.nanoTime() - committedNanos > COMMIT_NANOS && !next.isEmpty()) {
            commit(Map.copyOf(next));
            committedNanos = System.nanoTime();
        }
    }

    /** A commit that is refused may have been stored by an earlier try of the client. */
    private void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        long invoked = System.nanoTime();
        Outcome outcome = Outcome.DONE;
        try {
            consumer.commitSync(offsets);
            next.clear();
        } catch (RetriableException | CommitFailedException | RebalanceInProgressException e) {
            recorder.failure("commit " + e.getClass().getSimpleName());
            outcome = Outcome.UNKNOWN;
        }
        long completed = System.nanoTime();
        Outcome known = outcome;
        offsets.forEach((partition, offset) ->
                group.commit(new Commit(name, partition.partition(), offset.offset(), invoked, completed, known)));
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        tell(partitions, Grant.Kind.ASSIGNED);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        tell(partitions, Grant.Kind.REVOKED);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        tell(partitions, Grant.Kind.LOST);
    }

    private void tell(Collection<TopicPartition> partitions, Grant.Kind kind) {
        long now = System.nanoTime();
        partitions.forEach(partition -> group.grant(new Grant(name, partition.partition(), kind, now)));
        partitions.forEach(next::remove);
    }
}

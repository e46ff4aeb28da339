package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The topics in which this coordinator partition has ever committed a transaction. A cut that cannot read a partition
 * needs them to know whether that partition may have a part of a transaction. A topic's row is written with the outcome
 * of its first transaction, and removed with the topic. Used on the partition's loop.
 */
final class TransactionalTopics implements Shard {
    private static final byte VERSION = 1;

    private final Term term;
    private final BooleanSupplier storesRows;
    private final Set<TopicId> topics = new HashSet<>();

    /** @param storesRows whether the feature level permits these rows */
    TransactionalTopics(Term term, BooleanSupplier storesRows) {
        this.term = term;
        this.storesRows = storesRows;
    }

    /** Returns the rows to write with a commit. */
    List<Row> onCommit(Set<PartitionId> participants) {
        List<Row> rows = new ArrayList<>(0);
        if (storesRows.getAsBoolean()) {
            for (PartitionId participant : participants) {
                if (!participant.topic().equals(term.partition().topic()) && topics.add(participant.topic())) {
                    rows.add(new Row(key(participant.topic()), new byte[] {VERSION}));
                }
            }
        }
        return rows;
    }

    List<TopicId> among(Set<TopicId> wanted) {
        return topics.stream().filter(wanted::contains).toList();
    }

    @Override
    public boolean owns(byte[] key) {
        return key.length > 0 && key[0] == RowKind.TRANSACTIONAL_TOPIC.code;
    }

    @Override
    public void restore(byte[] key, byte[] value) {
        topics.add(TopicId.fromBytes(Arrays.copyOfRange(key, 1, key.length)));
    }

    @Override
    public void onTopics(List<TopicShape> present, Set<TopicId> deleted) {
        List<TopicId> gone = among(deleted);
        if (!gone.isEmpty()) {
            gone.forEach(topics::remove);
            term.submit(new Decision(
                    gone.stream().map(topic -> new Row(key(topic), null)).toList(), () -> {}));
        }
    }

    @Override
    public void onTick() {}

    private static byte[] key(TopicId topic) {
        byte[] id = topic.toBytes();
        return ByteBuffer.allocate(1 + id.length)
                .put(RowKind.TRANSACTIONAL_TOPIC.code)
                .put(id)
                .array();
    }
}

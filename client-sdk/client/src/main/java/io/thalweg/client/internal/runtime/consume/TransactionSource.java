package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.internal.runtime.group.GroupOffsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A consumer whose offsets one transaction commits. For the polling thread, unless said otherwise. */
public final class TransactionSource {
    private final RecordReader<?, ?> reader;
    private final GroupOffsets offsets;
    private final Runnable enter;
    private final Runnable exit;
    private long polls;
    private List<Cursor> cursors = List.of();

    /** @param enter takes the consumer for the calling thread, and throws if the consumer is closed */
    TransactionSource(RecordReader<?, ?> reader, GroupOffsets offsets, Runnable enter, Runnable exit) {
        this.reader = reader;
        this.offsets = offsets;
        this.enter = enter;
        this.exit = exit;
    }

    public static IllegalArgumentException unsuitable() {
        return new IllegalArgumentException(
                "a transaction needs a consumer of the producer's client that has a group and does not commit automatically");
    }

    public static IllegalStateException changed() {
        return new IllegalStateException(
                "the consumer must not poll or change its partitions during the transaction; poll before it");
    }

    /** Any thread may use the result. */
    public GroupOffsets offsets() {
        return offsets;
    }

    /** Returns the topics that the partitions are read from. Any thread may ask. */
    public Map<TopicPartition, UUID> topicIds() {
        return reader.topicIds();
    }

    /** Notes the partitions whose records the transaction processes. */
    public void begin() {
        enter.run();
        try {
            polls = reader.polls();
            cursors = reader.cursors();
        } finally {
            exit.run();
        }
    }

    /** Returns the offsets to commit. A poll since {@link #begin} may have revoked a partition, so it is an error. */
    public Map<TopicPartition, CommittedOffset> positions() {
        enter.run();
        try {
            if (reader.polls() != polls || !reader.cursors().equals(cursors)) {
                throw changed();
            }
            return reader.positions();
        } finally {
            exit.run();
        }
    }

    /** Goes back to the committed offsets. The coordinator returns them only when no transaction can change them. */
    public void rewind() {
        try {
            enter.run();
        } catch (ThalwegException closed) {
            return; // A closed consumer returns no more records.
        }
        try {
            reader.cursors().forEach(Cursor::rewind);
        } finally {
            exit.run();
        }
    }
}

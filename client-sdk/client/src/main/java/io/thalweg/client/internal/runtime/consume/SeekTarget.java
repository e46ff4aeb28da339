package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import java.time.Instant;

/** What a position means for a start. */
final class SeekTarget implements Position.Handler<StartAt> {
    private final RecordReader<?, ?> reader;
    private final TopicPartition partition;

    SeekTarget(RecordReader<?, ?> reader, TopicPartition partition) {
        this.reader = reader;
        this.partition = partition;
    }

    @Override
    public StartAt onEarliest() {
        return new StartAt.Asked(Position.earliest());
    }

    @Override
    public StartAt onLatest() {
        return new StartAt.Asked(Position.latest());
    }

    @Override
    public StartAt onOffset(long offset) {
        return reader.offset(partition, offset);
    }

    @Override
    public StartAt onTime(Instant time) {
        return new StartAt.Asked(Position.time(time));
    }
}

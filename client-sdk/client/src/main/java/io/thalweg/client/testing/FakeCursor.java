package io.thalweg.client.testing;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerSettings;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.internal.batching.RecordPart;
import io.thalweg.client.internal.batching.RegistryFailures;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How far a fake consumer is in one partition. Used by the polling thread, but for the lag and the pause. */
final class FakeCursor<K, V> {
    private static final long UNKNOWN = -1;

    private final FakeTopics topics;
    private final TopicPartition partition;
    private final ConsumerSettings<K, V> settings;
    private final Isolation isolation;
    /** The lowest position so far. */
    private long origin = UNKNOWN;

    private volatile @Nullable Position sought;
    private volatile long position = UNKNOWN;
    /** Below it lies what earlier polls returned. */
    private volatile long processed = UNKNOWN;

    private volatile long committed = UNKNOWN;
    private volatile boolean paused;

    FakeCursor(FakeTopics topics, TopicPartition partition, ConsumerSettings<K, V> settings, Isolation isolation) {
        this.isolation = isolation;
        this.topics = topics;
        this.partition = partition;
        this.settings = settings;
    }

    boolean isPaused() {
        return paused;
    }

    void pause(boolean value) {
        paused = value;
    }

    /** What the last poll returned stays unprocessed when the position jumps ahead of it. */
    void seek(Position to) {
        long offset = to instanceof Position.AtOffset at ? at.offset() : UNKNOWN;
        if (processed == position || offset < processed) {
            processed = offset;
        }
        sought = to;
        position = offset;
        origin = origin == UNKNOWN ? offset : Math.min(origin, offset);
        committed = UNKNOWN;
    }

    /** Goes back to the group's committed offset, or to where reading began if there is none. */
    void rewind(@Nullable CommittedOffset stored) {
        if (position != UNKNOWN) {
            seek(Position.offset(stored == null ? origin : stored.offset()));
        }
    }

    /** The position; the first call finds it out. */
    long locate() {
        if (position == UNKNOWN) {
            FakeLog log = topics.log(partition);
            moveTo(start().orElseGet(this::reset), log);
        }
        return position;
    }

    private void moveTo(Position to, FakeLog log) {
        seek(Position.offset(log.resolve(to, isolation)));
    }

    private Optional<Position> start() {
        return Optional.ofNullable(sought)
                .or(() -> Optional.ofNullable(settings.group())
                        .map(group -> topics.committed(group.group()).get(partition))
                        .map(known -> Position.offset(known.offset())));
    }

    private Position reset() {
        if (settings.fetch().reset() == OffsetReset.FAIL) {
            throw ThalwegException.of(ErrorReason.OFFSET_OUT_OF_RANGE, "no position in " + partition);
        }
        return defaultStart();
    }

    private Position defaultStart() {
        return settings.fetch().reset() == OffsetReset.LATEST ? Position.latest() : Position.earliest();
    }

    long lag() {
        FakeLog log = topics.log(partition);
        long known = position;
        return log.countFrom(
                known != UNKNOWN ? known : log.resolve(start().orElseGet(this::defaultStart), isolation), isolation);
    }

    /** Adds records until the poll is full. At a poison record it throws, and stays in front of it. */
    void readInto(List<ConsumerRecord<K, V>> records) {
        FakeLog log = topics.log(partition);
        if (locate() > log.end()) {
            moveTo(reset(), log);
        }
        while (records.size() < settings.fetch().maxPollRecords()) {
            long end = log.readableEnd(isolation);
            ConsumerRecord<byte[], byte[]> next = log.next(position, isolation);
            if (next == null) {
                position = Math.max(position, end);
                return;
            }
            if (!settings.skips(next.topic(), next.headers())) {
                records.add(deserialize(next));
            }
            position = next.offset() + 1;
        }
    }

    private ConsumerRecord<K, V> deserialize(ConsumerRecord<byte[], byte[]> raw) {
        try {
            K key = RecordPart.KEY.read(settings.keyDeserializer(), raw.topic(), raw.headers(), copy(raw.key()));
            V value =
                    RecordPart.VALUE.read(settings.valueDeserializer(), raw.topic(), raw.headers(), copy(raw.value()));
            return new ConsumerRecord<>(raw.origin(), raw.offset(), raw.timestamp(), key, value, raw.headers());
        } catch (Exception | LinkageError | StackOverflowError e) {
            RegistryFailures.throwIfOutage(e);
            var bytes = new RecordDeserializationException.RawRecord(raw.key(), raw.value());
            throw new RecordDeserializationException(partition, raw.offset(), raw.headers(), bytes, e);
        }
    }

    private static @Nullable ByteBuffer copy(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes.clone());
    }

    void pollBegins() {
        processed = position;
    }

    void committed(long offset) {
        committed = offset;
    }

    /** Behind what all polls returned; negative if unknown. */
    long returned() {
        return position;
    }

    /** Behind what is processed for certain; negative if unknown. */
    long processed() {
        return Math.max(processed, committed);
    }

    /** As {@link #processed}, but negative if that is committed already. */
    long uncommitted() {
        return processed > committed ? processed : UNKNOWN;
    }
}

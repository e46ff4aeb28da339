package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerSettings;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.internal.batching.FetchedBatch;
import io.thalweg.client.internal.batching.RecordCursor;
import io.thalweg.client.internal.batching.RecordPart;
import io.thalweg.client.internal.batching.RegistryFailures;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records out of one piece of fetched data, as far as they are wanted, and moves the cursor of the partition.
 * Used by the polling thread.
 */
final class ChunkReader<K, V> {
    private final FetchEntry.Data entry;
    private final Cursor cursor;
    private final ConsumerSettings<K, V> settings;
    private int at;
    private @Nullable FetchedBatch batch;
    private @Nullable RecordCursor records;
    private @Nullable RecordOrigin origin;
    private long recordOffset;
    private boolean recordLoaded;
    private @Nullable ThalwegException malformed;
    private FetchEntry.@Nullable Located then;

    ChunkReader(FetchEntry.Data entry, Cursor cursor, ConsumerSettings<K, V> settings) {
        this.entry = entry;
        this.cursor = cursor;
        this.settings = settings;
        this.at = entry.data().offset();
    }

    FetchEntry.Data entry() {
        return entry;
    }

    /** The partition goes on there when these data are read. */
    void then(FetchEntry.Located start) {
        then = start;
    }

    /** Where the partition goes on behind these data, or null if it is simply the next offset. */
    FetchEntry.@Nullable Located then() {
        return then;
    }

    /**
     * Adds records until there are {@code max} or the data end; true if they ended.
     *
     * @throws ThalwegException at a poison record or a corrupt batch; the records before it were added
     */
    boolean readInto(List<ConsumerRecord<K, V>> to, int max) {
        try {
            while (to.size() < max) {
                if (!nextRecord()) {
                    return true;
                }
                to.add(deserialize());
                recordLoaded = false;
                cursor.advance(recordOffset + 1, originOf().leaderEpoch());
            }
            return false;
        } finally {
            cursor.publish();
        }
    }

    private boolean nextRecord() {
        while (!recordLoaded) {
            RecordCursor open = records;
            if (open == null) {
                if (at >= entry.data().end()) {
                    return false;
                }
                openBatch();
            } else if (moveTo(open)) {
                recordLoaded = recordOffset >= cursor.position()
                        && (open.headerCount() == 0
                                || !settings.skips(entry.partition().topic(), open.headers()));
            } else {
                closeBatch();
            }
        }
        return true;
    }

    private void openBatch() {
        TopicPartition partition = entry.partition();
        FetchedBatch next =
                FetchedBatch.at(entry.data().bytes(), at, entry.data().end(), partition);
        if (entry.data().unverified()) {
            // PartitionFetch has verified the checksum.
            next.verifyHeader(partition);
        } else {
            next.verify(entry.seed(), partition);
        }
        batch = next;
        if (next.isControl() || next.nextOffset() <= cursor.position()) {
            closeBatch();
            return;
        }
        records = next.records(entry.seed(), partition);
        origin = new RecordOrigin(partition, next.leaderEpoch(), next.appendTime());
        recordOffset = next.baseOffset() - 1;
    }

    /** Behind a malformed record nothing can be read: the failure stays until the position moves. */
    private boolean moveTo(RecordCursor open) {
        ThalwegException known = malformed;
        if (known != null) {
            throw known;
        }
        try {
            boolean found = open.next();
            recordOffset = openedBatch().baseOffset() + open.offsetDelta();
            return found;
        } catch (IOException e) {
            ThalwegException failure = openedBatch().malformed(entry.partition(), recordOffset + 1, e);
            malformed = failure;
            throw failure;
        }
    }

    private FetchedBatch openedBatch() {
        return Objects.requireNonNull(batch, "no batch is open");
    }

    private void closeBatch() {
        FetchedBatch done = batch;
        if (done != null) {
            at += done.length();
            if (done.nextOffset() > cursor.position()) {
                cursor.advance(done.nextOffset(), done.leaderEpoch());
            }
        }
        batch = null;
        records = null;
    }

    private RecordOrigin originOf() {
        RecordOrigin known = origin;
        if (known == null) {
            throw new IllegalStateException("no batch is open");
        }
        return known;
    }

    /** A deserializer may throw checked exceptions as well: not all languages declare them. */
    private ConsumerRecord<K, V> deserialize() {
        RecordCursor open = records;
        if (open == null) {
            throw new IllegalStateException("no batch is open");
        }
        Headers headers = open.headers();
        String topic = entry.partition().topic();
        try {
            K key = RecordPart.KEY.read(settings.keyDeserializer(), topic, headers, open.key());
            V value = RecordPart.VALUE.read(settings.valueDeserializer(), topic, headers, open.value());
            return new ConsumerRecord<>(originOf(), recordOffset, open.createTime(), key, value, headers);
        } catch (Exception | LinkageError | StackOverflowError e) {
            RegistryFailures.throwIfOutage(e);
            throw new RecordDeserializationException(
                    entry.partition(),
                    recordOffset,
                    headers,
                    new RecordDeserializationException.RawRecord(open.keyBytes(), open.valueBytes()),
                    e);
        }
    }
}

package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.KafkaHeader;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.stream.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stored batches in Kafka's format: for each, a new header from memory and the record section from its file. The
 * headers are verified. The client must verify the record sections. For one thread at a time.
 */
final class KafkaFileBatches implements FileBytes {
    /** Each batch takes three system calls. Below this mean size, they cost more than a copy. */
    static final int MIN_BATCH_BYTES = 32 << 10;

    private final BatchFiles files;
    private final List<Batch> batches;
    private final int length;

    /**
     * @param start the position of the header in the bytes that are sent
     * @param storedEnd the position in the files at which the batch ends
     */
    private record Batch(ByteBuffer header, int start, int end, int storedEnd) {
        int sectionStart() {
            return start + KafkaHeader.BYTES;
        }

        ByteBuffer headerFrom(int position) {
            return header.slice(position - start, sectionStart() - position);
        }

        int stored(int position) {
            return storedEnd - (end - position);
        }
    }

    private KafkaFileBatches(BatchFiles files, List<Batch> batches, int length) {
        this.files = files;
        this.batches = batches;
        this.length = length;
    }

    /**
     * Returns null if the batches are small, or if one of them needs more than a new header or has a damaged header.
     * Otherwise the result owns the files.
     *
     * @param offset the first that the client wants
     */
    static @Nullable KafkaFileBatches of(BatchFiles files, BatchSeed seed, long offset, boolean readsZstd) {
        if (files.bytes() < (long) MIN_BATCH_BYTES * files.headers().size()) {
            return null;
        }
        List<Batch> batches = new ArrayList<>();
        int sent = 0;
        int stored = 0;
        for (ByteBuffer storedHeader : files.headers()) {
            RecordBatch batch = KafkaHeader.verified(storedHeader, seed);
            if (batch == null
                    || batch.isControl()
                    || batch.isInheritedMark()
                    || batch.isTransactional()
                    || !KafkaBatches.passesAsItIs(batch, offset, readsZstd)) {
                return null;
            }
            ByteBuffer header = ByteBuffer.allocate(KafkaHeader.BYTES);
            KafkaHeader.write(batch, header);
            stored += batch.length();
            batches.add(new Batch(header.flip(), sent, sent + KafkaHeader.batchBytes(batch), stored));
            sent += KafkaHeader.batchBytes(batch);
        }
        return new KafkaFileBatches(files, batches, sent);
    }

    /** The offset after the last batch. */
    long nextOffset() {
        return files.nextOffset();
    }

    int records() {
        return files.records();
    }

    int storedBytes() {
        return files.bytes();
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public int transferTo(int position, WritableByteChannel socket) throws IOException {
        int at = position;
        for (Batch batch : batches) {
            if (at < batch.sectionStart()) {
                at += socket.write(batch.headerFrom(at));
            }
            if (at >= batch.sectionStart() && at < batch.end()) {
                at += files.transferTo(batch.stored(at), batch.storedEnd(), socket);
            }
            if (at < batch.end()) {
                break;
            }
        }
        return at - position;
    }

    @Override
    public void read(int position, ByteBuffer target) throws IOException {
        int at = position;
        for (Batch batch : batches) {
            if (at < batch.sectionStart()) {
                target.put(batch.headerFrom(at));
                at = batch.sectionStart();
            }
            if (at < batch.end()) {
                files.read(batch.stored(at), batch.storedEnd(), target);
                at = batch.end();
            }
        }
    }

    @Override
    public void close() {
        files.close();
    }
}

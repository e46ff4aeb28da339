package io.thalweg.broker.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.testing.SliceFiles;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.KafkaHeader;
import io.thalweg.broker.record.KafkaLibrary;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.codec.compression.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KafkaFileBatchesTest {
    private static final BatchSeed SEED = new BatchSeed(1, 2, 3);
    private static final int LARGE = KafkaFileBatches.MIN_BATCH_BYTES;

    private final RecordBatch first = stored(SEED, 0, LARGE);
    private final RecordBatch second = stored(SEED, 3, LARGE);

    /** Takes some bytes, and is then full until its limit is raised. */
    private record Socket(ByteBuffer received) implements WritableByteChannel {
        @Override
        public int write(ByteBuffer bytes) {
            int count = Math.min(bytes.remaining(), received.remaining());
            received.put(bytes.slice().limit(count));
            bytes.position(bytes.position() + count);
            return count;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }

    static RecordBatch stored(BatchSeed seed, long offset, int valueBytes) {
        return KafkaLibrary.stored(KafkaLibrary.sent(Codec.NONE, KafkaLibrary.records(3, valueBytes)), seed, offset);
    }

    static BatchFiles files(Runnable onClose, RecordBatch... batches) {
        ByteBuffer bytes = concat(Stream.of(batches).map(RecordBatch::bytes).toArray(ByteBuffer[]::new));
        return new SliceFiles(
                new LogSlice(batches[0].baseOffset(), batches[batches.length - 1].nextOffset(), bytes), onClose);
    }

    private static BatchFiles files(RecordBatch... batches) {
        return files(() -> {}, batches);
    }

    private static ByteBuffer concat(ByteBuffer... parts) {
        ByteBuffer all = ByteBuffer.allocate(
                Stream.of(parts).mapToInt(ByteBuffer::remaining).sum());
        Stream.of(parts).forEach(all::put);
        return all.flip();
    }

    @ParameterizedTest
    @ValueSource(ints = {47, 61, 50_000, 1 << 20})
    void shouldSendOrReadWhatACopyHasWhereverTheSocketIsFull(int step) throws IOException {
        ByteBuffer expected = concat(KafkaLibrary.fetched(first), KafkaLibrary.fetched(second));
        var batches = Objects.requireNonNull(KafkaFileBatches.of(files(first, second), SEED, 1, true));
        ByteBuffer received = ByteBuffer.allocate(batches.length());
        ByteBuffer rest = ByteBuffer.allocate(batches.length());

        for (int at = 0; at < batches.length(); at = received.position()) {
            batches.read(at, rest.clear());
            assertThat(rest.flip().mismatch(expected.duplicate().position(at))).isEqualTo(-1);
            received.limit(Math.min(received.capacity(), at + step));
            assertThat(batches.transferTo(at, new Socket(received))).isEqualTo(received.limit() - at);
        }

        assertThat(received.flip()).isEqualTo(expected);
    }

    /** The store compares bytes 4 to 31, the length and the stamped fields, with its index. */
    @Test
    void shouldFindEveryFlippedBitOfAHeaderAndABatchOfAnotherPartition() {
        assertThat(KafkaHeader.verified(first.bytes().slice(), SEED)).isNotNull();
        for (int at = 0; at < RecordBatch.HEADER_BYTES; at = at == 3 ? 32 : at + 1) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                ByteBuffer header = concat(first.bytes().slice().limit(RecordBatch.HEADER_BYTES));
                header.put(at, (byte) (header.get(at) ^ 1 << bit));
                assertThat(KafkaHeader.verified(header, SEED))
                        .as("bit %d of byte %d", bit, at)
                        .isNull();
            }
        }
        RecordBatch foreign = stored(new BatchSeed(1, 2, 4), 3, LARGE);
        assertThat(KafkaFileBatches.of(files(first, foreign), SEED, 0, true)).isNull();
    }

    @Test
    void shouldLeaveSmallBatchesAndThoseThatNeedMoreThanAHeaderToTheCopy() {
        RecordBatch own =
                new BatchBuilder(SEED).add(new byte[1], new byte[LARGE], 5).build();
        own.stamp(3, 12, 0);
        RecordBatch zstd = KafkaLibrary.stored(KafkaLibrary.sent(Codec.ZSTD, KafkaLibrary.records(3, 9)), SEED, 3);
        RecordBatch sparse = KafkaLibrary.only(first, SEED, 0L);

        assertThat(KafkaFileBatches.of(files(stored(SEED, 0, LARGE / 4)), SEED, 0, true))
                .isNull();
        assertThat(KafkaFileBatches.of(files(first, own), SEED, 0, true)).isNull();
        assertThat(KafkaFileBatches.of(files(first, zstd), SEED, 0, false)).isNull();
        assertThat(KafkaFileBatches.of(files(first, zstd), SEED, 0, true)).isNotNull();
        assertThat(KafkaFileBatches.of(files(sparse, second), SEED, 1, true)).isNull();
        assertThat(KafkaFileBatches.of(files(sparse, second), SEED, 0, true)).isNotNull();
    }
}

package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.KafkaLibrary.Placed;
import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.compression.SnappyBlocks;
import io.thalweg.fuzzing.Allocation;
import io.thalweg.fuzzing.FuzzRules;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Any bytes as what a Kafka producer sends. What is taken uncompressed, Kafka's library reads as we do; whatever is
 * taken, native readers get batches for all its offsets.
 */
final class KafkaRecordsFuzzTest implements FuzzRules {

    private static final int MOST_BYTES = 1 << 20;

    /** Refusals and views, beside the one copy. */
    private static final long MOST_ALLOCATED = 64 << 10;

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (Codec codec : Codec.values()) {
            seeds.add(bytes(KafkaLibrary.sent(codec, KafkaLibrary.threeRecords())));
            seeds.add(bytes(KafkaLibrary.sent(Codec.NONE, 7, 1, 5, KafkaLibrary.records(codec.id() + 1, 3))));
        }
        return seeds;
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    @Override
    public void feed(byte[] input) throws Exception {
        check(ByteBuffer.wrap(input));
        if (input.length < KafkaHeader.BYTES) {
            return;
        }
        // Only what passes the frame and the checksum gets to the checks behind them.
        ByteBuffer framed = ByteBuffer.wrap(input.clone())
                .put(KafkaHeader.MAGIC_OFFSET, KafkaHeader.MAGIC)
                .putInt(KafkaHeader.LENGTH_OFFSET, input.length - KafkaHeader.LEADER_EPOCH_OFFSET);
        check(KafkaLibrary.summed(framed));
        // Compressed, the same records get past the door unseen.
        byte[] section = Arrays.copyOfRange(input, KafkaHeader.BYTES, input.length);
        check(KafkaLibrary.withSection(framed, Codec.SNAPPY, SnappyBlocks.compress(section)));
    }

    private static void check(ByteBuffer sent) throws Exception {
        BatchCheck check = Allocation.within(
                MOST_ALLOCATED + 32L * sent.limit(), () -> KafkaBatchValidator.validate(sent, SEED, MOST_BYTES));
        if (!(check instanceof BatchCheck.Sound sound)) {
            return;
        }
        RecordBatch batch = sound.batch();
        batch.stamp(100, 1, 0);
        assertThat(BatchValidator.validateStored(batch, SEED)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(batch.isCopy()).isFalse();
        NativeConversion conversion = new NativeConversion(SEED, 100, MOST_BYTES, batch.length());
        if (conversion.add(batch)) {
            assertThat(conversion.nextOffset()).isEqualTo(batch.nextOffset());
        }
        for (RecordBatch piece : RecordBatches.of(conversion.batches())) {
            assertThat(BatchValidator.validateStored(piece, SEED)).isInstanceOf(BatchCheck.Sound.class);
        }
        if (batch.codecId() == Codec.NONE.id()) {
            compare(batch, RecordBatch.wrap(conversion.batches()));
        }
    }

    private static void compare(RecordBatch batch, RecordBatch converted) {
        List<Placed> theirs = KafkaLibrary.read(KafkaLibrary.fetched(batch));
        assertThat(KafkaLibrary.read(
                        KafkaConversion.of(batch, 0, 2 * MOST_BYTES, _ -> false).batches()))
                .isEqualTo(theirs);
        assertThat(KafkaLibrary.walked(converted)).isEqualTo(KafkaLibrary.walked(batch));
    }
}

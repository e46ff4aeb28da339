package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.codec.compression.Codec;
import io.thalweg.fuzzing.Allocation;
import io.thalweg.fuzzing.FuzzRules;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Any bytes as the message set of an old producer. Kafka's library reads what is accepted, in both formats. */
final class MessageSetsFuzzTest implements FuzzRules {
    private static final int MAX_BYTES = 1 << 20;

    /** An LZ4 frame can ask for two buffers of 4 MiB. */
    private static final long MAX_ALLOCATED = 16 << 20;

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (Codec codec : List.of(Codec.NONE, Codec.GZIP, Codec.SNAPPY, Codec.LZ4)) {
            for (int format = 0; format <= 1; format++) {
                ByteBuffer set = KafkaLibrary.messages(format, 0, codec, KafkaLibrary.records(2, 3));
                seeds.add(ByteBuffer.allocate(set.remaining()).put(set).array());
            }
        }
        return seeds;
    }

    @Override
    public void feed(byte[] input) throws Exception {
        check(ByteBuffer.wrap(input));
        ByteBuffer summed = summed(input);
        check(summed);
        check(MessageSetsTest.wrapped(Codec.SNAPPY, summed));
    }

    /** Only messages with the right checksums get to the checks behind them. */
    private static ByteBuffer summed(byte[] input) {
        ByteBuffer set = ByteBuffer.wrap(input.clone());
        for (int at = 0; at + MessageSets.FORMAT_OFFSET < input.length; ) {
            int length = set.getInt(at + MessageSets.LENGTH_OFFSET);
            if (length < Integer.BYTES || length > input.length - at - MessageSets.PREFIX_BYTES) {
                break;
            }
            int crc = MessageSets.crc(set.slice(at + MessageSets.FORMAT_OFFSET, length - Integer.BYTES));
            set.putInt(at + MessageSets.PREFIX_BYTES, crc);
            at += MessageSets.PREFIX_BYTES + length;
        }
        return set;
    }

    private static void check(ByteBuffer set) throws Exception {
        boolean compressed = MessageSets.isCompressed(set);
        if (!MessageSets.isSet(set)) {
            return;
        }
        BatchCheck check = Allocation.within(
                MAX_ALLOCATED + 32L * set.limit(), () -> MessageSetIntake.convert(set, SEED, MAX_BYTES, 1));
        if (!(check instanceof BatchCheck.Sound sound)) {
            return;
        }
        RecordBatch batch = sound.batch();
        batch.stamp(100, 1, 0);
        assertThat(BatchValidator.validateStored(batch, SEED)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(batch.codecId() != Codec.NONE.id()).isEqualTo(compressed);
        assertThat(KafkaLibrary.read(MessageSets.of(batch, 1, 0, Integer.MAX_VALUE, _ -> false)
                        .batches()))
                .isEqualTo(KafkaLibrary.read(KafkaLibrary.fetched(batch)));
    }
}

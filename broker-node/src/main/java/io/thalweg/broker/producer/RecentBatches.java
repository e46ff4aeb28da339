package io.thalweg.broker.producer;

import io.thalweg.codec.varint.Varints;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * The last batches of one producer epoch, oldest first, as an immutable list. The list is stored again with each batch,
 * so it is kept in its stored form, and adding a batch encodes only the two ends.
 *
 * <p>A batch takes six zigzag varints. They are the differences from the previous batch (or from zeros) in: first
 * sequence, number of records, base offset, leader epoch, append time and transaction number. The first sequence and
 * the base offset count from the end of the previous batch.
 */
final class RecentBatches extends AbstractList<SequencedBatch> {
    private static final int MAX_BATCH_BYTES = 6 * 10;

    private final byte[] encoded;
    private final int size;
    private final SequencedBatch last;

    private RecentBatches(byte[] encoded, int size, SequencedBatch last) {
        this.encoded = encoded;
        this.size = size;
        this.last = last;
    }

    /** Like {@link List#copyOf}, returns an instance of this class as it is. */
    static RecentBatches of(int epoch, List<SequencedBatch> batches) {
        if (batches instanceof RecentBatches recent) {
            return recent;
        }
        byte[] encoded = new byte[batches.size() * MAX_BATCH_BYTES];
        int end = 0;
        SequencedBatch previous = zeros(epoch);
        for (SequencedBatch batch : batches) {
            end = write(encoded, end, previous, batch);
            previous = batch;
        }
        return new RecentBatches(Arrays.copyOf(encoded, end), batches.size(), previous);
    }

    /** @throws IllegalArgumentException if the bytes are not those of {@link #encoded} */
    static RecentBatches decode(int epoch, byte[] encoded) {
        ByteBuffer rest = ByteBuffer.wrap(encoded);
        SequencedBatch last = zeros(epoch);
        int size = 0;
        for (; rest.hasRemaining(); size++) {
            last = read(rest, last);
        }
        return new RecentBatches(encoded, size, last);
    }

    /** The array must not be changed. */
    byte[] encoded() {
        return encoded;
    }

    /** Returns the list with a further batch, and without the oldest one if it is full. */
    RecentBatches with(SequencedBatch batch) {
        byte[] next = new byte[encoded.length + 2 * MAX_BATCH_BYTES];
        ByteBuffer kept = ByteBuffer.wrap(encoded);
        int end = 0;
        if (size == ProducerState.REMEMBERED) {
            SequencedBatch zeros = zeros(last.producerEpoch());
            SequencedBatch dropped = read(kept, zeros);
            end = write(next, 0, zeros, read(kept, dropped));
        }
        System.arraycopy(encoded, kept.position(), next, end, kept.remaining());
        end = write(next, end + kept.remaining(), last, batch);
        return new RecentBatches(Arrays.copyOf(next, end), Math.min(size + 1, ProducerState.REMEMBERED), batch);
    }

    @Override
    public int size() {
        return size;
    }

    /** Takes constant time only for the last batch. */
    @Override
    public SequencedBatch get(int index) {
        return Objects.checkIndex(index, size) == size - 1
                ? last
                : first(index + 1).get(index);
    }

    @Override
    public Iterator<SequencedBatch> iterator() {
        return first(size).iterator();
    }

    private List<SequencedBatch> first(int count) {
        ByteBuffer rest = ByteBuffer.wrap(encoded);
        SequencedBatch[] batches = new SequencedBatch[count];
        for (int index = 0; index < count; index++) {
            batches[index] = read(rest, index == 0 ? zeros(last.producerEpoch()) : batches[index - 1]);
        }
        return Arrays.asList(batches);
    }

    private static SequencedBatch zeros(int epoch) {
        return new SequencedBatch(epoch, 0, -1, 0, 0, 0);
    }

    private static int write(byte[] row, int at, SequencedBatch previous, SequencedBatch batch) {
        int end = put(row, at, batch.firstSequence() - previous.lastSequence() - 1);
        end = put(row, end, span(batch) - span(previous));
        end = put(row, end, batch.baseOffset() - previous.nextOffset());
        end = put(row, end, batch.leaderEpoch() - previous.leaderEpoch());
        end = put(row, end, batch.appendTimeMillis() - previous.appendTimeMillis());
        return put(row, end, batch.transactionNumber() - previous.transactionNumber());
    }

    private static SequencedBatch read(ByteBuffer row, SequencedBatch previous) {
        long firstSequence = previous.lastSequence() + 1 + number(row);
        return new SequencedBatch(
                previous.producerEpoch(),
                firstSequence,
                firstSequence + span(previous) + number(row),
                previous.nextOffset() + number(row),
                previous.leaderEpoch() + number(row),
                previous.appendTimeMillis() + number(row),
                previous.transactionNumber() + number(row));
    }

    private static long span(SequencedBatch batch) {
        return batch.lastSequence() - batch.firstSequence();
    }

    private static int put(byte[] row, int at, long value) {
        return Varints.write(row, at, Varints.zigzag(value));
    }

    private static long number(ByteBuffer row) {
        return Varints.unzigzag(
                Varints.read(row, _ -> new IllegalArgumentException("a producer row ends inside a number")));
    }
}

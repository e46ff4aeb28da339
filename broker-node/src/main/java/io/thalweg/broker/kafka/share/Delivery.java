package io.thalweg.broker.kafka.share;

import io.thalweg.broker.kafka.RecordBuffers;
import io.thalweg.broker.record.KafkaConversion;
import io.thalweg.broker.record.KafkaHeader;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RedeliveryFilter;
import io.thalweg.broker.record.SparseKafkaBatch;
import io.thalweg.broker.runtime.share.Acquired;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.ShareFetchResponseData.AcquiredRecords;

/**
 * The acquired records of one partition in Kafka's format. A whole batch of Kafka records is sent as stored, a whole
 * native batch is converted, and single records are collected in sparse batches.
 *
 * <p>A client takes an acquired offset without a record for a gap, and acknowledges it. So only records that are sent
 * are listed, and the others are {@linkplain #unsent returned}. For one thread at a time.
 */
final class Delivery {

    private final Acquired acquired;
    private final LockClaim claim;
    private final RedeliveryFilter redeliveries;
    private final RecordBuffers buffers = new RecordBuffers();
    private final List<AcquiredRecords> ranges = new ArrayList<>();
    private final List<Acknowledgement> unsent = new ArrayList<>();
    private @Nullable SparseKafkaBatch sparse;
    private int records;
    private int convertedRecords;

    private Delivery(Acquired acquired, String member, RedeliveryFilter redeliveries) {
        this.acquired = acquired;
        this.redeliveries = redeliveries;
        this.claim = new LockClaim.Member(member);
    }

    /** Whether {@link #of} only writes headers, and so may run on any thread. */
    static boolean isCheap(Acquired acquired) {
        return acquired.parts().stream()
                .allMatch(part -> part instanceof Acquired.WholeBatch whole
                        && whole.batch().hasKafkaRecords());
    }

    /** @param maxBytes limits the conversion of native batches, which may be much larger when decompressed */
    static Delivery of(
            Acquired acquired, String member, RedeliveryFilter redeliveries, int maxBytes, boolean logAppendTime) {
        var delivery = new Delivery(acquired, member, redeliveries);
        for (Acquired.Part part : acquired.parts()) {
            if (part instanceof Acquired.Single single) {
                delivery.add(single, logAppendTime);
            } else if (part instanceof Acquired.WholeBatch whole) {
                delivery.closeSparse();
                delivery.add(whole, maxBytes);
            }
        }
        delivery.closeSparse();
        return delivery;
    }

    private void add(Acquired.Single single, boolean logAppendTime) {
        if (redeliveries.omits(single.record())) {
            unsent.add(outcome(single.offset(), single.offset(), ShareOutcome.ACCEPT, ""));
            return;
        }
        if (sparse != null && !sparse.accepts(single.offset(), single.record())) {
            closeSparse();
        }
        if (sparse == null) {
            sparse = new SparseKafkaBatch(acquired.leaderEpoch(), logAppendTime);
        }
        sparse.add(single.offset(), single.record());
        list(single.offset(), single.offset(), single.deliveryCount());
    }

    private void closeSparse() {
        if (sparse != null) {
            buffers.add(sparse.build());
            sparse = null;
        }
    }

    private void add(Acquired.WholeBatch whole, int maxBytes) {
        RecordBatch batch = whole.batch();
        if (batch.hasKafkaRecords()) {
            ByteBuffer header = ByteBuffer.allocate(KafkaHeader.BYTES);
            KafkaHeader.write(batch, header);
            buffers.add(header.flip());
            buffers.add(batch.recordBytes());
            list(batch.baseOffset(), batch.lastOffset(), whole.deliveryCount());
        } else if (records > 0 && buffers.sizeInBytes() >= maxBytes) {
            unsent.add(outcome(batch.baseOffset(), batch.lastOffset(), ShareOutcome.UNLOCK, ""));
        } else {
            convert(whole, maxBytes - buffers.sizeInBytes());
        }
    }

    private void convert(Acquired.WholeBatch whole, int maxBytes) {
        RecordBatch batch = whole.batch();
        try {
            List<Long> omitted = new ArrayList<>();
            KafkaConversion converted = KafkaConversion.of(
                    batch,
                    batch.baseOffset(),
                    maxBytes,
                    walk -> redeliveries.omits(walk) && omitted.add(walk.offset()));
            long next = converted.nextOffset();
            if (converted.records() > 0) {
                buffers.add(converted.batches());
                convertedRecords += converted.records();
            }
            omitted.removeIf(offset -> offset >= next);
            long first = batch.baseOffset();
            for (long offset : omitted) {
                list(first, offset - 1, whole.deliveryCount());
                unsent.add(outcome(offset, offset, ShareOutcome.ACCEPT, ""));
                first = offset + 1;
            }
            list(first, next - 1, whole.deliveryCount());
            if (next <= batch.lastOffset()) {
                unsent.add(outcome(next, batch.lastOffset(), ShareOutcome.UNLOCK, ""));
            }
        } catch (MalformedBatchException e) {
            // This counts as a delivery, so the batch reaches the delivery limit.
            unsent.add(outcome(
                    batch.baseOffset(), batch.lastOffset(), ShareOutcome.RELEASE, "The batch cannot be decoded."));
        }
    }

    private void list(long firstOffset, long lastOffset, int deliveryCount) {
        if (lastOffset < firstOffset) {
            return;
        }
        short count = (short) Math.min(deliveryCount, Short.MAX_VALUE);
        AcquiredRecords last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
        if (last != null && last.lastOffset() + 1 == firstOffset && last.deliveryCount() == count) {
            last.setLastOffset(lastOffset);
        } else {
            ranges.add(new AcquiredRecords()
                    .setFirstOffset(firstOffset)
                    .setLastOffset(lastOffset)
                    .setDeliveryCount(count));
        }
        records += (int) (lastOffset - firstOffset + 1);
    }

    private Acknowledgement outcome(long firstOffset, long lastOffset, ShareOutcome outcome, String message) {
        return new Acknowledgement(firstOffset, lastOffset, claim, outcome, OptionalInt.empty(), message);
    }

    Acquired acquired() {
        return acquired;
    }

    RecordBuffers buffers() {
        return buffers;
    }

    List<AcquiredRecords> ranges() {
        return ranges;
    }

    /** The acknowledgements that end the locks of the records which are not sent. */
    List<Acknowledgement> unsent() {
        return unsent;
    }

    /** Whether a batch could not be decoded. */
    boolean hasDamage() {
        return unsent.stream().anyMatch(each -> each.outcome() == ShareOutcome.RELEASE);
    }

    /** The acknowledgements that return the other records, if the response cannot be sent after all. */
    List<Acknowledgement> withdrawal() {
        return ranges.stream()
                .map(range -> outcome(range.firstOffset(), range.lastOffset(), ShareOutcome.UNLOCK, ""))
                .toList();
    }

    int records() {
        return records;
    }

    int convertedRecords() {
        return convertedRecords;
    }
}

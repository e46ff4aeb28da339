package io.thalweg.broker.rpc.queue.leader;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.record.RedeliveryFilter;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.broker.runtime.share.AcquireRequest;
import io.thalweg.broker.runtime.share.Acquired;
import io.thalweg.broker.runtime.share.ShareAccess;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.proto.v1.PeerQueueRequest;
import io.thalweg.proto.v1.PeerQueueResponse;
import io.thalweg.proto.v1.ReceivedRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Locks records on their leader, and converts them to what a worker receives. Thread-safe. */
public final class AcquiredRecords {
    private static final Logger LOG = LoggerFactory.getLogger(AcquiredRecords.class);

    /** Leaves room for the other fields of a message. */
    private static final int MAX_RECORD_BYTES = PeerSettings.MAX_MESSAGE_BYTES - 1024;

    /** What the fields of a {@code ReceivedRecord} other than its content and its topic's name take at most. */
    private static final int FIELD_BYTES = Receipt.BYTES + 80;

    private final ShareAccess shares;
    private final Executor executor;

    AcquiredRecords(ShareAccess shares, Executor executor) {
        this.shares = shares;
        this.executor = executor;
    }

    /** The size that a record has in a response. */
    public static int bytes(ReceivedRecord record) {
        return CodedOutputStream.computeMessageSize(1, record);
    }

    CompletableFuture<PeerQueueResponse.Records> acquire(ShareKey key, String topic, PeerQueueRequest.Acquire asked) {
        int overhead = FIELD_BYTES + topic.length();
        int maxRecords = Math.min(asked.getMaxRecords(), Math.max(1, asked.getMaxBytes() / 2 / overhead));
        int maxBytes = Math.max(1, asked.getMaxBytes() - maxRecords * overhead);
        var request = new AcquireRequest(key, null, maxRecords, maxBytes, asked.getLockMillis(), false);
        return shares.acquire(request).thenApplyAsync(acquired -> fit(request, topic, asked, acquired), executor);
    }

    /** Returns the records that fit the response, and ends the locks of the others. */
    private PeerQueueResponse.Records fit(
            AcquireRequest request, String topic, PeerQueueRequest.Acquire asked, Acquired acquired) {
        ShareKey key = request.key();
        var response = PeerQueueResponse.Records.newBuilder();
        List<Acknowledgement> unsent = new ArrayList<>();
        var redeliveries = new RedeliveryFilter(topic, key.group().value());
        long total = 0;
        for (Acquired.Part part : acquired.parts()) {
            Acquired.Single single = (Acquired.Single) part;
            var delivery = new LockClaim.Delivery(acquired.stateEpoch(), acquired.ownerEpoch(), single.deliveryCount());
            Receipt receipt = new Receipt(key.partition(), single.offset(), delivery);
            ReceivedRecord record = content(single.record())
                    .setTopic(topic)
                    .setPartition(key.partition().index())
                    .setOffset(single.offset())
                    .setDeliveryCount(single.deliveryCount())
                    .setAttempt(single.attempt())
                    .setSuspect(single.suspect())
                    .setReceipt(receipt.encode(key.group()))
                    .setLockMillis(acquired.lockMillis())
                    .build();
            int size = bytes(record);
            if (redeliveries.omits(single.record())) {
                unsent.add(outcome(receipt, ShareOutcome.ACCEPT, ""));
            } else if (size > MAX_RECORD_BYTES) {
                unsent.add(tooLarge(key.group(), topic, receipt, size));
            } else {
                total += size;
                if (total <= asked.getMaxBytes() || (total == size && size <= asked.getMaxSingleBytes())) {
                    response.addRecords(record);
                } else {
                    unsent.add(outcome(receipt, ShareOutcome.UNLOCK, ""));
                }
            }
        }
        if (!unsent.isEmpty()) {
            // If this fails, the locks run out.
            shares.acknowledge(key, unsent);
        }
        boolean limited = acquired.parts().size() >= request.maxRecords() || total > request.maxBytes() / 2;
        return response.setMore(limited).build();
    }

    /** Only a compressed batch can hold such a record. Its deliveries fail, so it reaches the delivery limit. */
    private static Acknowledgement tooLarge(GroupId group, String topic, Receipt receipt, int size) {
        String cause = "The record has " + size + " bytes, and a response holds at most " + MAX_RECORD_BYTES + ".";
        LOG.warn(
                "Group {} cannot receive offset {} of {}-{}. {} Give the group a dead-letter topic to set it aside.",
                group,
                receipt.offset(),
                topic,
                receipt.partition().index(),
                cause);
        return outcome(receipt, ShareOutcome.RELEASE, cause);
    }

    private static Acknowledgement outcome(Receipt receipt, ShareOutcome outcome, String message) {
        return new Acknowledgement(
                receipt.offset(), receipt.offset(), receipt.delivery(), outcome, OptionalInt.empty(), message);
    }

    private static ReceivedRecord.Builder content(PlainRecord plain) {
        ReceivedRecord.Builder record = ReceivedRecord.newBuilder().setTimestampMillis(plain.createTimeMillis());
        ByteBuffer key = plain.key();
        if (key != null) {
            record.setKey(UnsafeByteOperations.unsafeWrap(key.duplicate()));
        }
        ByteBuffer value = plain.value();
        if (value != null) {
            record.setValue(UnsafeByteOperations.unsafeWrap(value.duplicate()));
        }
        for (RecordHeader header : plain.headers()) {
            record.addHeadersBuilder()
                    .setName(header.name())
                    .setValue(UnsafeByteOperations.unsafeWrap(header.value().duplicate()));
        }
        return record;
    }
}

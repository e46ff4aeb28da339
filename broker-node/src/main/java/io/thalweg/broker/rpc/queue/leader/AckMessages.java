package io.thalweg.broker.rpc.queue.leader;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.PeerQueueResponse;
import io.thalweg.proto.v1.RecordAck;
import java.util.OptionalInt;

/** Validates {@code RecordAck} messages, and converts them and their results. Pure. */
public final class AckMessages {
    private static final int MAX_MESSAGE_CHARS = 1_000;

    private AckMessages() {}

    /** Returns the ack with a message that is short enough to be forwarded and stored. */
    public static RecordAck validate(RecordAck ack) throws RejectedException {
        outcome(ack);
        int minDelay = ack.getOutcome() == AckOutcome.RENEW ? 1 : 0;
        if (ack.hasDelayMillis()
                && (ack.getDelayMillis() < minDelay || ack.getDelayMillis() > ShareSettings.MAX_LOCK_MILLIS)) {
            throw new RejectedException(Failure.invalid("delay_millis must be between " + minDelay + " and "
                    + ShareSettings.MAX_LOCK_MILLIS + ", not " + ack.getDelayMillis() + "."));
        }
        String message = ack.getMessage();
        int end = Math.min(message.length(), MAX_MESSAGE_CHARS);
        if (end < message.length() && Character.isHighSurrogate(message.charAt(end - 1))) {
            end--;
        }
        RecordAck.Builder known = RecordAck.newBuilder()
                .setReceipt(ack.getReceipt())
                .setOutcome(ack.getOutcome())
                .setMessage(message.substring(0, end));
        return (ack.hasDelayMillis() ? known.setDelayMillis(ack.getDelayMillis()) : known).build();
    }

    static Acknowledgement decode(GroupId group, RecordAck ack) throws RejectedException {
        Receipt receipt = Receipt.decode(group, ack.getReceipt());
        return new Acknowledgement(
                receipt.offset(),
                receipt.offset(),
                receipt.delivery(),
                outcome(ack),
                ack.hasDelayMillis() ? OptionalInt.of(ack.getDelayMillis()) : OptionalInt.empty(),
                ack.getMessage());
    }

    private static ShareOutcome outcome(RecordAck ack) throws RejectedException {
        return switch (ack.getOutcome()) {
            case ACCEPT -> ShareOutcome.ACCEPT;
            case RELEASE -> ShareOutcome.RELEASE;
            case REJECT -> ShareOutcome.REJECT;
            case RENEW -> ShareOutcome.RENEW;
            case UNLOCK -> ShareOutcome.UNLOCK;
            case ACK_OUTCOME_UNSPECIFIED, UNRECOGNIZED ->
                throw new RejectedException(
                        Failure.invalid("outcome must be ACCEPT, RELEASE, REJECT, RENEW or UNLOCK."));
        };
    }

    static PeerQueueResponse.Problem encode(GroupId group, AckResult result) {
        return switch (result) {
            case APPLIED -> PeerQueueResponse.Problem.getDefaultInstance();
            case LOCK_LOST ->
                QueueFailures.encode(Failure.of(
                        ErrorReason.ERROR_REASON_LOCK_LOST,
                        "The lock of this delivery has ended, and another worker may have the record."));
            case NO_DEAD_LETTER_TOPIC ->
                QueueFailures.encode(Failure.invalid("Group " + group + " has no dead-letter topic, so a record cannot"
                        + " be rejected; set errors.deadletterqueue.topic.name, or accept or release the record."));
            case RENEWAL_DISABLED ->
                QueueFailures.encode(Failure.invalid(
                        "Group " + group + " does not allow renewals; set share.renew.acknowledge.enable=true."));
        };
    }
}

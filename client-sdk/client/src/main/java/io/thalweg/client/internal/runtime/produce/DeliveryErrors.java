package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.routing.PartitionRoute;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Makes the exceptions with which the records of one partition fail. It remembers the last error of a broker, since a
 * deadline that is over explains nothing by itself. Belongs to the send loop.
 */
final class DeliveryErrors {
    private final SendLoop loop;
    private final TopicPartition partition;
    private final Duration deliveryTimeout;
    private @Nullable BrokerError last;

    DeliveryErrors(SendLoop loop, TopicPartition partition) {
        this.loop = loop;
        this.partition = partition;
        this.deliveryTimeout = loop.settings().delivery().deliveryTimeout();
    }

    /** An attempt failed. An error that only names another leader explains less than the one before it. */
    void attemptFailed(BrokerError error) {
        boolean onlyElsewhere = switch (error.reason()) {
            case NOT_LEADER, STALE_LEADER_EPOCH, LEADERSHIP_LOST -> true;
            default -> false;
        };
        if (last == null || !onlyElsewhere) {
            last = error;
        }
    }

    /** Asked by id, a leader does not tell a hidden topic from a missing one. The metadata, asked by name, does. */
    BrokerError named(BrokerError error) {
        ThalwegException forbidden =
                error.reason() == ErrorReason.TOPIC_NOT_FOUND ? loop.view().forbidden(partition.topic()) : null;
        return forbidden == null ? error : BrokerError.from(forbidden);
    }

    /** Records were stored: earlier errors explain nothing any more. */
    void attemptSucceeded() {
        last = null;
    }

    /** For records that may be stored, and whose time is over. */
    ThalwegException timedOut() {
        return explained(ErrorReason.TIMED_OUT, "no acknowledgement from " + partition + " within " + deliveryTimeout);
    }

    /** For records that are not stored, and whose time is over. */
    ThalwegException expired(int records) {
        return explained(
                ErrorReason.DELIVERY_EXPIRED,
                records + (records == 1 ? " record" : " records") + " for " + partition + " could not be sent within "
                        + deliveryTimeout);
    }

    /** For records that were never sent, and whose time is over. No broker refused them; the connection explains it. */
    ThalwegException neverSent(int records) {
        BrokerError problem = connectionProblem();
        if (problem != null) {
            attemptFailed(problem);
        }
        return expired(records);
    }

    private @Nullable BrokerError connectionProblem() {
        PartitionRoute route = loop.view().route(partition);
        if (route == null || route.address() == null) {
            return BrokerError.of(ErrorReason.NOT_LEADER, partition + " has no leader that can be reached");
        }
        return loop.connection(route.address()).problem();
    }

    private ThalwegException explained(ErrorReason reason, String message) {
        Map<String, String> details = new HashMap<>();
        BrokerError known = last;
        if (known != null) {
            details.putAll(known.details());
            details.put("lastReason", known.reason().name());
        }
        details.put("topic", partition.topic());
        details.put("partition", Integer.toString(partition.partition()));
        return known == null
                ? ThalwegException.of(reason, message, details, null)
                : ThalwegException.of(
                        reason, message + "; the last attempt ended with " + known, details, known.toException());
    }

    /** For batches behind one that is lost, when one of them may be stored. */
    ThalwegException sequenceBroken() {
        return ThalwegException.of(
                ErrorReason.SEQUENCE_BROKEN,
                "the leader of " + partition
                        + " does not know the sequence numbers of the preceding batches, whose outcome is unknown");
    }

    /** For a batch that cannot be compressed, as without the native library of the codec. */
    ThalwegException notCompressed(Throwable cause) {
        return ThalwegException.of(
                ErrorReason.INVALID_CONFIG,
                "records cannot be compressed with " + loop.compression(partition.topic()) + " here: " + cause,
                Map.of("topic", partition.topic()),
                cause);
    }

    /** For a batch that failed: the cause, or an unknown outcome if an attempt may have been stored all the same. */
    static ThalwegException failure(boolean maybeStored, ThalwegException cause) {
        if (!maybeStored || cause.outcomeUnknown()) {
            return cause;
        }
        return ThalwegException.of(
                ErrorReason.CONNECTION_LOST,
                "an earlier attempt may have been stored; it ended with " + cause.reason() + ": " + cause.getMessage(),
                cause.details(),
                cause);
    }

    /** For records of a topic that does not exist. */
    static ThalwegException noTopic(String topic) {
        return ThalwegException.of(
                ErrorReason.TOPIC_NOT_FOUND, "there is no topic " + topic, Map.of("topic", topic), null);
    }

    /** For records of a transaction whose topic was deleted. */
    static ThalwegException topicDeleted(String topic) {
        return ThalwegException.of(
                ErrorReason.TRANSACTION_ABORTED,
                "topic " + topic + " was deleted during the transaction",
                Map.of("topic", topic),
                null);
    }

    /** For records whose time is over before they have a partition. */
    static ThalwegException notPlaced(TopicQueue queue, Duration deliveryTimeout) {
        String topic = queue.topic();
        String cause = queue.isHeld()
                ? "topic " + topic + " has grown, and earlier records were not acknowledged"
                : "no metadata received for topic " + topic;
        return ThalwegException.of(
                ErrorReason.DELIVERY_EXPIRED, cause + " within " + deliveryTimeout, Map.of("topic", topic), null);
    }

    /** For records that are left when the producer closes. */
    static ThalwegException closed() {
        return ThalwegException.of(ErrorReason.CLOSED, "the producer was closed before delivery");
    }
}

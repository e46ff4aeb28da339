package io.thalweg.client.api.producer;

import java.time.Duration;
import java.util.Objects;

/**
 * The delivery guarantees of a producer. Internal, and not part of the API.
 *
 * @param acks when a record is acknowledged
 * @param deliveryTimeout the maximum time from {@code send} to its outcome, including queueing, retries and leader
 *     changes
 * @param idempotent whether retries are guaranteed not to duplicate or reorder records
 */
public record DeliverySettings(Acks acks, Duration deliveryTimeout, boolean idempotent) {
    public DeliverySettings {
        Objects.requireNonNull(acks, "acks must not be null");
        Objects.requireNonNull(deliveryTimeout, "deliveryTimeout must not be null");
        if (deliveryTimeout.isNegative() || deliveryTimeout.isZero()) {
            throw new IllegalArgumentException("deliveryTimeout must be positive, but is " + deliveryTimeout);
        }
        if (idempotent && acks == Acks.NONE) {
            throw new IllegalArgumentException("acks NONE cannot be idempotent; call idempotent(false)");
        }
    }
}

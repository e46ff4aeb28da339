package io.thalweg.client.api.admin;

import java.time.Instant;

/**
 * A broker that was demoted, automatically or by an operator. It leads partitions and is in sync only where no healthy
 * broker can replace it.
 *
 * @param id the broker id
 * @param cause {@code operator}, {@code stalled_disk}, {@code slow_disk}, {@code unresponsive} or
 *     {@code slow_network}; later releases may add causes
 * @param detail the measurement that showed the cause; may be empty
 * @param since when the cause was recorded
 */
public record DegradedBroker(int id, String cause, String detail, Instant since) {}

package io.thalweg.broker.runtime.group;

import io.thalweg.broker.runtime.link.TransactionCoordinators;
import io.thalweg.broker.runtime.link.TransactionParticipants;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What coordinators need for transactions. All parts are called on partition loops, and must not block.
 *
 * @param participants sends markers, also to partitions of the coordinator topic and to this broker
 * @param coordinators enlists a coordinator partition that receives offsets, also with this broker
 * @param producerIds returns a producer id that was never used; the future may fail
 * @param wallMillis milliseconds since the epoch
 * @param earliestMillis the wall clock's time or, while that clock is in doubt, the earliest time that it can be
 * @param latestMillis as {@code earliestMillis}, but the latest time that it can be
 */
public record TransactionPorts(
        TransactionParticipants participants,
        TransactionCoordinators coordinators,
        Supplier<CompletableFuture<Long>> producerIds,
        LongSupplier wallMillis,
        LongSupplier earliestMillis,
        LongSupplier latestMillis,
        TransactionLimits limits) {
    /** For coordinators that serve only groups. */
    static final TransactionPorts NONE = new TransactionPorts(
            (participant, marker) -> CompletableFuture.completedFuture(false),
            TransactionCoordinators.NONE,
            () -> CompletableFuture.failedFuture(new IllegalStateException("no source of producer ids is connected")),
            () -> 0,
            () -> 0,
            () -> 0,
            TransactionLimits.DEFAULT);
}

package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.transaction.coordinator.TransactionState;
import java.util.Arrays;
import java.util.Set;

/** The names that Kafka gives to the states of a transactional id. Pure. */
final class StateNames {
    /** Kafka's tools may ask for these states, which no id has here. */
    private static final Set<String> UNUSED = Set.of("Dead", "PrepareEpochFence");

    private StateNames() {}

    static String of(TransactionState state) {
        return switch (state) {
            case EMPTY -> "Empty";
            case OPEN -> "Ongoing";
            case COMMITTING -> "PrepareCommit";
            case ABORTING -> "PrepareAbort";
            case COMMITTED -> "CompleteCommit";
            case ABORTED -> "CompleteAbort";
        };
    }

    static boolean isKnown(String name) {
        return UNUSED.contains(name)
                || Arrays.stream(TransactionState.values())
                        .anyMatch(state -> of(state).equals(name));
    }
}

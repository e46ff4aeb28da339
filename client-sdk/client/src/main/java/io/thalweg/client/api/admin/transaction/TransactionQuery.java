package io.thalweg.client.api.admin.transaction;

import java.util.Set;

/**
 * Selects transactional ids.
 *
 * @param states the states to list; empty for all
 * @param producerIds the producers to list; empty for all
 */
public record TransactionQuery(Set<TransactionState> states, Set<Long> producerIds) {
    /** @throws IllegalArgumentException if the states include {@link TransactionState#UNKNOWN} */
    public TransactionQuery {
        states = Set.copyOf(states);
        producerIds = Set.copyOf(producerIds);
        if (states.contains(TransactionState.UNKNOWN)) {
            throw new IllegalArgumentException("transactions cannot be selected by the state UNKNOWN");
        }
    }

    /** Selects every id, including idle ones. */
    public static TransactionQuery all() {
        return new TransactionQuery(Set.of(), Set.of());
    }

    /** Selects the ids whose transactions can hold back readers: open ones, and those that are still ending. */
    public static TransactionQuery unfinished() {
        return new TransactionQuery(
                Set.of(TransactionState.OPEN, TransactionState.COMMITTING, TransactionState.ABORTING), Set.of());
    }
}

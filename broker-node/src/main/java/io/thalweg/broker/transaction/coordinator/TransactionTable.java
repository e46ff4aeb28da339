package io.thalweg.broker.transaction.coordinator;

import io.thalweg.metadata.model.PartitionId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The transactions of a shard that are open or owe markers. */
final class TransactionTable {
    private final Map<Transaction.Key, Transaction> byKey = new LinkedHashMap<>();
    private int participants;

    Collection<Transaction> all() {
        return byKey.values();
    }

    /** The number of participants of all transactions. */
    int participants() {
        return participants;
    }

    @Nullable
    Transaction get(Transaction.Key key) {
        return byKey.get(key);
    }

    /** Adds a stored or a new transaction, and links it to its id. */
    void add(Transaction transaction) {
        byKey.put(transaction.key(), transaction);
        if (transaction.state == TransactionState.OPEN) {
            transaction.owner.open = transaction;
        } else {
            transaction.owner.ending.add(transaction);
        }
    }

    /** Adds a stored or a new participant; returns false if the transaction has it already. */
    boolean add(Transaction transaction, PartitionId participant) {
        boolean added = transaction.participants.add(participant);
        participants += added ? 1 : 0;
        return added;
    }

    void remove(Transaction transaction) {
        byKey.remove(transaction.key());
        transaction.owner.ending.remove(transaction);
        participants -= transaction.participants.size();
    }
}

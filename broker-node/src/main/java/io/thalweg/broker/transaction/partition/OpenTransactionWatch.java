package io.thalweg.broker.transaction.partition;

import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Asks coordinators about the transactions that stay open in a partition, and ends those that are over. Without it, a
 * batch that its coordinator never learned of would block readers forever. For one leader epoch.
 */
final class OpenTransactionWatch {
    /** For a transaction that the coordinator may not know of, and after a failed request. */
    static final long SOON_MILLIS = 500;

    static final long PERIOD_MILLIS = 10_000;

    private static final long ASKING = Long.MAX_VALUE;

    private final PartitionId partition;
    private final TransactionGate.Host host;
    private final Map<TransactionKey, Long> dueMillis = new HashMap<>();
    private long lastTickMillis;

    OpenTransactionWatch(PartitionId partition, TransactionGate.Host host) {
        this.partition = partition;
        this.host = host;
    }

    /** @param added whether the coordinator has confirmed in this leader epoch that the partition takes part */
    void onTick(List<OpenTransaction> open, Predicate<OpenTransaction> added, long nowMillis) {
        lastTickMillis = nowMillis;
        Set<TransactionKey> stillOpen = new HashSet<>();
        for (OpenTransaction transaction : open) {
            TransactionKey key = TransactionKey.of(transaction);
            stillOpen.add(key);
            Long due = dueMillis.get(key);
            if (due == null) {
                dueMillis.put(key, nowMillis + (added.test(transaction) ? PERIOD_MILLIS : SOON_MILLIS));
            } else if (due <= nowMillis) {
                dueMillis.put(key, ASKING);
                host.enlist(request(transaction), response -> onResponse(key, response));
            }
        }
        dueMillis.keySet().retainAll(stillOpen);
    }

    private Enlistment request(OpenTransaction transaction) {
        return new Enlistment(
                Enlistment.Kind.OPEN,
                TransactionNumbers.shard(transaction.number()),
                partition,
                transaction.producerId(),
                transaction.producerEpoch(),
                transaction.number(),
                "");
    }

    private void onResponse(TransactionKey key, EnlistResponse response) {
        if (response instanceof EnlistResponse.Accepted || dueMillis.getOrDefault(key, 0L) != ASKING) {
            return;
        }
        dueMillis.put(key, lastTickMillis + (response instanceof EnlistResponse.Added ? PERIOD_MILLIS : SOON_MILLIS));
        if (response instanceof EnlistResponse.Ended ended) {
            host.appendMarker(new TransactionMarker(key.producerId(), key.number(), ended.committed()));
        }
    }

    /** The transaction's marker is on its way into the log. */
    void postpone(TransactionKey key, long nowMillis) {
        dueMillis.computeIfPresent(key, (transaction, due) -> nowMillis + PERIOD_MILLIS);
    }

    void close() {
        dueMillis.clear();
    }
}

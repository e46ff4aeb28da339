package io.thalweg.broker.security.quota;

import io.thalweg.metadata.model.access.Quota;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The token buckets of the quotas by client id, for one direction. Clients choose their ids, so a default quota could
 * need any number of buckets. When the table is full, further clients share one bucket per quota. Thread-safe.
 */
final class ClientAccounts {
    static final int MAX_ACCOUNTS = 10_000;

    private final Map<String, ByteAccount> accounts = new ConcurrentHashMap<>();

    /** The bucket of the clients with this key. A caller must not keep it, because an idle bucket is replaced. */
    ByteAccount get(String key, Quota quota, long nowNanos) {
        ByteAccount known = accounts.get(key);
        return known != null
                ? known
                : accounts.computeIfAbsent(
                        accounts.size() < MAX_ACCOUNTS ? key : quota.key(), absent -> new ByteAccount(nowNanos));
    }

    void forgetIdle(long nowNanos) {
        accounts.values().removeIf(account -> !account.owes(nowNanos));
    }
}

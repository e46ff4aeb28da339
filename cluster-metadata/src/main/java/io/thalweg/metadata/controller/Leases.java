package io.thalweg.metadata.controller;

import io.thalweg.metadata.model.BrokerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether a heartbeat renews a lease. A lease promises that the broker still leads every partition that
 * it believes it leads. It is therefore withheld from the moment that a command which deposes the broker is due, until
 * the broker has applied that command. One instance per term. Pure; confined to one thread.
 */
public final class Leases {

    private final long sessionMillis;
    private final LeaseExtensions extensions;
    private final Map<BrokerId, Revocation> revocations = new HashMap<>();
    /** The image that a deposed broker must have applied. */
    private final Map<BrokerId, Long> neededIndexes = new HashMap<>();
    /** The image that all brokers must have applied, because an earlier leader may have deposed them. */
    private long firstIndex = Long.MAX_VALUE;

    /** When the newest committed command was due. This voter still led then, so the proof is never too young. */
    private long provenMillis = Long.MIN_VALUE;

    private long lastNumber;

    /**
     * The response to a heartbeat.
     *
     * @param millis the length of the lease; 0 for no renewal
     * @param revocation if not 0, the broker must give up its lease, and send this number back
     */
    public record Grant(long millis, long revocation) {}

    private static final class Revocation {
        private final long number;
        private final long sinceMillis;
        private long lastDueMillis;
        private boolean confirmed;

        Revocation(long number, long sinceMillis) {
            this.number = number;
            this.sinceMillis = sinceMillis;
        }
    }

    Leases(long sessionMillis, LeaseExtensions extensions) {
        this.extensions = extensions;
        this.sessionMillis = sessionMillis;
    }

    /** Responds to a heartbeat with the index that the broker has applied, and the revocation that it has obeyed. */
    public Grant renew(BrokerId broker, long imageIndex, long obeyed, long nowMillis) {
        Revocation revocation = revocations.get(broker);
        if (revocation != null) {
            revocation.confirmed |= obeyed == revocation.number;
            return new Grant(0, revocation.number);
        }
        if (imageIndex < neededIndexes.getOrDefault(broker, firstIndex)) {
            return new Grant(0, 0);
        }
        // The next leader waits a session timeout after the last proof. A tenth of it allows for clock drift.
        long ageMillis = nowMillis - provenMillis;
        long millis = Math.max(sessionMillis - ageMillis, extensions.grant(broker, ageMillis, nowMillis)) * 9 / 10;
        return new Grant(millis, 0);
    }

    /**
     * Records the commit of a command that was due at the given time. The log is ordered, so every command that was due
     * earlier has been applied or never will be, even if its outcome is unknown.
     */
    void committed(long dueMillis, long index) {
        provenMillis = Math.max(provenMillis, dueMillis);
        firstIndex = Math.min(firstIndex, index);
        revocations.entrySet().removeIf(entry -> {
            boolean settled = entry.getValue().lastDueMillis < dueMillis;
            if (settled) {
                neededIndexes.merge(entry.getKey(), index, Math::max);
            }
            return settled;
        });
    }

    /** Whether commits are so late that a normal lease has less than half of its length. */
    boolean areShort(long nowMillis) {
        return firstIndex != Long.MAX_VALUE && nowMillis - provenMillis > sessionMillis / 2;
    }

    /** Withholds the lease of a broker that is to be deposed, and returns whether its last lease has ended. */
    boolean revoke(BrokerId broker, long nowMillis) {
        Revocation revocation = revocations.computeIfAbsent(broker, id -> new Revocation(++lastNumber, nowMillis));
        revocation.lastDueMillis = nowMillis;
        return revocation.confirmed
                || nowMillis >= Math.max(revocation.sinceMillis + sessionMillis, extensions.endMillis(broker));
    }
}

package io.thalweg.broker.membership;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Decides whether a broker whose session was refused tries again. Not thread-safe. */
final class SessionRefusals {

    private final long idInUseGraceMillis;
    private final LongSupplier nanos;
    private long firstIdInUseNanos;
    private boolean idWasInUse;

    SessionRefusals(long idInUseGraceMillis, LongSupplier nanos) {
        this.idInUseGraceMillis = idInUseGraceMillis;
        this.nanos = nanos;
    }

    void onSession() {
        idWasInUse = false;
    }

    boolean isFinal(VoterRefusal cause) {
        return switch (cause.reason()) {
            case ERROR_REASON_WRONG_CLUSTER,
                    ERROR_REASON_STALE_BROKER_EPOCH,
                    ERROR_REASON_BROKER_REMOVED,
                    ERROR_REASON_FEATURE_LEVEL_UNSUPPORTED,
                    ERROR_REASON_BROKER_NOT_SECURED,
                    ERROR_REASON_INVALID_REQUEST -> true;
            case ERROR_REASON_BROKER_ID_IN_USE -> idInUseForLong();
            default -> false;
        };
    }

    private boolean idInUseForLong() {
        long now = nanos.getAsLong();
        if (!idWasInUse) {
            idWasInUse = true;
            firstIdInUseNanos = now;
        }
        return TimeUnit.NANOSECONDS.toMillis(now - firstIdInUseNanos) >= idInUseGraceMillis;
    }
}

package io.thalweg.broker.runtime.share;

import io.thalweg.broker.share.ShareKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the records of one state that were deleted before they were finished. Used only on the share thread. */
final class ExpiryWarning {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryWarning.class);
    private static final long DURATION_MILLIS = 10 * 60_000;
    private static final String REMEDY =
            "Unless the topic was trimmed, raise its retention.ms or retention.bytes, or add workers.";

    private final LeaderContext context;
    private final ShareKey key;
    private long total;
    private long endMillis = Long.MIN_VALUE;

    ExpiryWarning(LeaderContext context, ShareKey key, long total) {
        this.context = context;
        this.key = key;
        this.total = total;
    }

    void update(long expired) {
        if (expired > total) {
            if (problem().isEmpty()) {
                LOG.warn(
                        "{} unfinished records of {} have expired. {}", expired - total, context.describe(key), REMEDY);
            }
            total = expired;
            endMillis = context.millis() + DURATION_MILLIS;
        }
    }

    /** Empty unless records have expired recently. */
    String problem() {
        return context.millis() < endMillis ? "Unfinished records have expired. " + REMEDY : "";
    }
}

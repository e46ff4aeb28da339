package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.broker.tier.TierExpiry;
import io.thalweg.metadata.model.TierSegment;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unfinished jobs of one partition, for a pass that must not wait. They are requested only after an expiry has
 * needed them, and are unknown until then. Queries are thread-safe.
 */
final class RecentJobs implements UnfinishedJobs {
    private static final long REFRESH_MILLIS = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(RecentJobs.class);

    private final Supplier<CompletableFuture<UnfinishedJobs>> lookup;
    private volatile @Nullable CompletableFuture<UnfinishedJobs> answer;
    private volatile boolean needed;
    private long askedMillis;
    private boolean warned;

    RecentJobs(Supplier<CompletableFuture<UnfinishedJobs>> lookup) {
        this.lookup = lookup;
    }

    void refresh(long nowMillis) {
        if (answer == null || nowMillis - askedMillis >= REFRESH_MILLIS) {
            answer = needed ? lookup.get() : null;
            needed = false;
            askedMillis = nowMillis;
        }
    }

    /** Logs once that a segment expires before its timestamps. */
    void onExpiry(TierExpiry expiry, String topic, long wallMillis) {
        TierSegment first = expiry.root().first();
        if (!warned
                && first != null
                && first.times().maxCreateMillis() > wallMillis + REFRESH_MILLIS
                && current() == Uniform.NO_QUEUE) {
            warned = true;
            LOG.warn(
                    "The tier deletes records of topic {} with future timestamps. No queue with schedule=timestamp has"
                            + " read the topic; if they are jobs, start a worker.",
                    topic);
        }
    }

    private UnfinishedJobs current() {
        needed = true;
        CompletableFuture<UnfinishedJobs> known = answer;
        return known == null ? Uniform.UNKNOWN : known.getNow(Uniform.UNKNOWN);
    }

    @Override
    public boolean overlaps(long first, long end) {
        return current().overlaps(first, end);
    }

    @Override
    public boolean mayWaitForKey(long first, long end) {
        return current().mayWaitForKey(first, end);
    }

    @Override
    public boolean isKnown() {
        return current().isKnown();
    }

    @Override
    public boolean isExact() {
        return current().isExact();
    }
}

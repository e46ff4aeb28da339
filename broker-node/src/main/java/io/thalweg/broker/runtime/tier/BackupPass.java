package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.tier.BackupWriter;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Tiering;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the continuous backup's writer on one broker at a time.
 *
 * <p>A broker claims a term in the metadata, and renews it while its writer makes progress. The next broker claims when
 * the renewals stop, the writer's broker is fenced, or the writer resigns after repeated failures. The times affect
 * only who writes: the metadata rejects the cuts of an ended term. For one thread; never blocks.
 */
public final class BackupPass {

    private static final long LEASE_MILLIS = 20_000;
    private static final long STAGGER_MILLIS = 3_000;

    /** If takeovers have not helped, the writers are probably slow and not hung. */
    private static final int SHORT_LEASES = 3;

    private static final long LONG_LEASE_MILLIS = 120_000;

    /**
     * What the pass uses.
     *
     * @param executor has one thread, on which the writer is opened, called and closed
     * @param writers opens the writer of a term with its secret
     * @param stores returns the tier's store, which asks its argument for an image before each request
     */
    public record Ports(
            MetadataLink metadata,
            Supplier<ClusterImage> image,
            Supplier<CompletableFuture<ClusterImage>> currentImage,
            BooleanSupplier owned,
            Function<Supplier<ClusterImage>, TierStore> stores,
            Executor executor,
            Supplier<String> secrets,
            BiFunction<String, BackupWriter.Term, BackupWriter> writers) {}

    private final BrokerId self;
    private final long passMillis;
    private final Ports ports;
    private BackupState seen = BackupState.NONE;
    private long seenMillis;
    private int fruitlessTerms;
    private @Nullable BackupTerm term;

    public BackupPass(BrokerId self, long passMillis, Ports ports) {
        this.self = self;
        this.passMillis = passMillis;
        this.ports = ports;
    }

    public void run(long nowMillis) {
        ClusterImage image = ports.image().get();
        Tiering tiering = image.tiering();
        if (tiering == null) {
            return;
        }
        observe(tiering.backup(), nowMillis);
        boolean eligible =
                seen.mode() != BackupState.Mode.OFF && ports.owned().getAsBoolean() && canWrite(image.broker(self));
        if (term != null) {
            if (eligible) {
                term.run(seen, nowMillis);
            } else {
                term.end();
            }
            // A broker whose writer still hangs must not claim again.
            term = term.isClosed() ? null : term;
        } else if (eligible && nowMillis - seenMillis >= waitMillis(image)) {
            term = new BackupTerm(self, seen, fruitlessTerms == SHORT_LEASES, passMillis, ports);
        }
    }

    /** Call it after the last pass. */
    public void close() {
        if (term != null) {
            term.end();
        }
    }

    private void observe(BackupState backup, long nowMillis) {
        if (!backup.cut().equals(seen.cut())) {
            fruitlessTerms = 0;
        } else if (!backup.writer().equals(seen.writer())
                && !backup.writer().term().isEmpty()) {
            fruitlessTerms = Math.min(fruitlessTerms + 1, SHORT_LEASES);
        }
        seenMillis = backup.index() == seen.index() ? seenMillis : nowMillis;
        seen = backup;
    }

    private long waitMillis(ClusterImage image) {
        int last = seen.writer().broker();
        List<Broker> candidates = image.brokers().stream()
                .filter(BackupPass::canWrite)
                .sorted(Comparator.comparing((Broker broker) -> broker.id().value() == last)
                        .thenComparing(Broker::degraded)
                        .thenComparing(broker -> broker.id().value() < last))
                .toList();
        boolean held = !seen.writer().term().isEmpty()
                && candidates.stream()
                        .anyMatch(broker ->
                                broker.id().value() == last && broker.epoch().value() < seen.index());
        long lease = fruitlessTerms < SHORT_LEASES ? LEASE_MILLIS : LONG_LEASE_MILLIS;
        return (held ? lease : 0) + candidates.indexOf(image.broker(self)) * STAGGER_MILLIS;
    }

    private static boolean canWrite(@Nullable Broker broker) {
        return broker != null && broker.active() && !broker.stopping();
    }
}

package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.broker.tier.ObjectCopies;
import io.thalweg.broker.tier.OwnerMarks;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierMove;
import io.thalweg.metadata.model.Tiering;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the tier to another location. Every broker confirms that it writes to both, and the active broker with the
 * lowest id does the rest:
 *
 * <ol>
 *   <li>It waits for the active brokers. A fenced one leads nothing, so its earlier uploads are never committed.
 *   <li>It copies the missing objects, checks the roots against the new location, and proposes the switch.
 *   <li>After the next catalog, it leaves a heartbeat and the new address at the old location, for copies of the
 *       cluster, recoveries and restores.
 * </ol>
 *
 * <p>{@link #run} blocks, and needs its own thread.
 */
public final class MovePass {

    private static final Logger LOG = LoggerFactory.getLogger(MovePass.class);
    private static final int PAUSE_PASSES = 4;
    private static final int RECHECK_PASSES = 120;

    /** After this many failures, the old location counts as gone. */
    private static final int ATTEMPTS = 5;

    private final BrokerId self;
    private final long passMillis;
    private final Supplier<ClusterImage> images;
    private final Function<TierLocation, TierStore> stores;
    private final MetadataLink metadata;
    private final BooleanSupplier owned;
    private final ObjectCopies copies;
    private long moveIndex;
    private long resumeMillis;
    private int sourceFailures;
    private @Nullable TierCopy copy;
    private volatile String status = "";

    public MovePass(
            BrokerId self,
            long passMillis,
            Supplier<ClusterImage> images,
            Function<TierLocation, TierStore> stores,
            MetadataLink metadata,
            BooleanSupplier owned,
            ObjectCopies copies) {
        this.self = self;
        this.passMillis = passMillis;
        this.images = images;
        this.stores = stores;
        this.metadata = metadata;
        this.owned = owned;
        this.copies = copies;
    }

    /** A sentence about the move that this broker runs; empty if there is none. For any thread. */
    public String status() {
        return status;
    }

    /** Takes one step, and returns whether the next is due at once. */
    public boolean run(long nowMillis) {
        ClusterImage image = images.get();
        Tiering tiering = image.tiering();
        TierMove move = tiering == null ? null : tiering.move();
        if (tiering == null || move == null) {
            status = "";
            return false;
        }
        if (move.index() != moveIndex) {
            moveIndex = move.index();
            resumeMillis = nowMillis;
            sourceFailures = 0;
            copy = null;
        }
        if (nowMillis < resumeMillis) {
            return false;
        }
        resumeMillis = nowMillis + PAUSE_PASSES * passMillis;
        if (move.awaited().contains(self)) {
            advance(self.value());
        }
        List<BrokerId> active =
                image.brokers().stream().filter(Broker::active).map(Broker::id).toList();
        if (active.indexOf(self) != 0) {
            status = "";
            return false;
        }
        List<BrokerId> awaited =
                active.stream().filter(move.awaited()::contains).toList();
        String subject = "the move of the tier to " + (move.switched() ? tiering.location() : move.other());
        try {
            if (!awaited.isEmpty()) {
                status = subject + " waits for the brokers " + awaited;
            } else if (move.switched()) {
                status = subject + " ends with the next catalog";
                leave(image, tiering, move);
            } else {
                TierCopy running = copyOf(tiering, move);
                resumeMillis = step(image, tiering, running) ? nowMillis : resumeMillis;
                status = subject + " has copied " + (running.copiedBytes() >> 20) + " MiB on this broker";
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.debug("A step of the tier's move has failed", e);
            status = subject + " is retrying: " + e.getMessage();
        }
        return resumeMillis == nowMillis;
    }

    private TierCopy copyOf(Tiering tiering, TierMove move) {
        if (copy == null) {
            copy = new TierCopy(
                    stores.apply(tiering.location()),
                    stores.apply(move.other()),
                    tiering.id().toString(),
                    copies);
        }
        return copy;
    }

    private boolean step(ClusterImage image, Tiering tiering, TierCopy running) throws InterruptedException {
        try {
            running.requireSource();
        } catch (TierFailure e) {
            // The bucket may only have a new address.
            if (++sourceFailures < ATTEMPTS) {
                throw e;
            }
            Optional<String> lack = running.lack(image);
            if (lack.isPresent()) {
                resumeMillis += RECHECK_PASSES * passMillis;
                throw new TierFailure(
                        e.kind(),
                        e.getMessage() + ". The new location cannot replace the old one yet: " + lack.get(),
                        e);
            }
            advance(0);
            return false;
        }
        sourceFailures = 0;
        if (!owned.getAsBoolean()) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "this cluster is not yet known to own the tier");
        }
        if (!running.step(image)) {
            return true;
        }
        if (image.partitions().stream()
                .flatMap(partition -> partition.tier().inheritance().origins().stream())
                .anyMatch(origin ->
                        origin.location().place().equals(tiering.location().place()))) {
            throw new TierFailure(
                    TierFailure.Kind.UNAVAILABLE, "restored topics still copy their history from the old location");
        }
        // A catalog from after the beginning is in both locations.
        if (tiering.catalogIndex() >= moveIndex) {
            new MoveMarks(
                            stores.apply(requireNonNull(tiering.target())),
                            tiering.id().toString())
                    .clear();
            advance(0);
        }
        return false;
    }

    private void leave(ClusterImage image, Tiering tiering, TierMove move) {
        if (tiering.catalogIndex() < moveIndex) {
            return;
        }
        TierStore old = stores.apply(move.other());
        var marks = new MoveMarks(old, tiering.id().toString());
        try {
            if (marks.hasCatalog()) {
                new OwnerMarks(old, image, List.of()).writeHeartbeat();
                marks.writeMoved(tiering.location());
            }
        } catch (TierFailure e) {
            if (++sourceFailures < ATTEMPTS) {
                throw e;
            }
            LOG.warn(
                    "Cannot mark {} as replaced, which is harmless if only the address has changed. {}",
                    move.other(),
                    e.getMessage());
        }
        // Both locations may be the same bucket.
        new MoveMarks(stores.apply(tiering.location()), tiering.id().toString()).clear();
        LOG.info("The tier has moved from {} to {}", move.other(), tiering.location());
        advance(0);
    }

    private void advance(int broker) {
        metadata.propose(new TierChange.AdvanceMove(moveIndex, broker).command());
    }
}

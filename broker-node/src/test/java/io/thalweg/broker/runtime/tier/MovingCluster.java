package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.broker.tier.ObjectCopies;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.Tiering;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A {@link TieredProcess} whose tier can move. Broker 1 runs the move, the catalogs and the sweeps. The uploads use the
 * image of broker 2, which can be stale. Broker 3 is down.
 */
final class MovingCluster {
    final TieredProcess process;
    final TierStore store;
    MovePass mover;
    boolean lagging;
    private final Function<TierLocation, TierStore> buckets;
    private final MovePass follower;
    private ClusterImage followerImage;
    private boolean uploading;

    MovingCluster(Function<TierLocation, TierStore> buckets, TieredProcess.Snapshot disks, long seed) {
        this.buckets = buckets;
        store = new EnabledTierStore(this::visibleImage, buckets);
        process = new TieredProcess(new Forwarding(), TieredBroker.settings(null, Duration.ZERO), disks, seed);
        if (disks.image().tiering() == null) {
            process.broker.metadata.apply(new Command.ActivateBroker(register(process.broker.metadata, 2)));
            register(process.broker.metadata, 3);
        }
        followerImage = image();
        follower = pass(2, () -> followerImage);
        mover = pass(1, this::image);
    }

    static BrokerIdentity register(DirectMetadata metadata, int id) {
        var broker = new BrokerId(id);
        metadata.apply(new Command.RegisterBroker(new BrokerRegistration(
                broker,
                new UUID(8, id),
                new UUID(9, id),
                new TreeMap<>(),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED)));
        return requireNonNull(metadata.image().broker(broker)).identity();
    }

    MovePass pass(int broker, Supplier<ClusterImage> images) {
        return new MovePass(
                new BrokerId(broker),
                TieredBroker.PASS_MILLIS,
                images,
                buckets,
                process.broker.link,
                process.catalogs::ownsTier,
                new ObjectCopies(Runnable::run, 3 << 20, bytes -> CompletableFuture.allOf()));
    }

    private ClusterImage visibleImage() {
        return uploading ? followerImage : image();
    }

    ClusterImage image() {
        return process.broker.metadata.image();
    }

    Tiering tiering() {
        return requireNonNull(image().tiering());
    }

    boolean isUploading() {
        return uploading;
    }

    void move(TierLocation target) {
        if (!target.equals(tiering().location())) {
            new MoveMarks(buckets.apply(target), TieredProcess.TIER)
                    .prepare(tiering().location());
        }
        process.broker.metadata.apply(new TierChange.Move(target).command());
    }

    void run(int passes) {
        for (int pass = 0; pass < passes; pass++) {
            uploading = true;
            process.broker.run(1);
            uploading = false;
            runOthers();
        }
    }

    /** Everything but the uploads, one of which may be in flight. */
    void runOthers() {
        boolean inFlight = uploading;
        uploading = false;
        process.broker.nowMillis += TieredBroker.PASS_MILLIS;
        long now = process.broker.nowMillis;
        process.catalogs.run(image(), now, now);
        process.sweeper.run(image(), now);
        followerImage = lagging ? followerImage : image();
        follower.run(now);
        mover.run(now);
        uploading = inFlight;
    }

    private final class Forwarding extends MemoryTierStore {
        @Override
        public void put(String key, Body body) {
            store.put(key, body);
        }

        @Override
        public byte[] get(String key) {
            return store.get(key);
        }

        @Override
        public byte[] get(String key, long position, int length) {
            return store.get(key, position, length);
        }

        @Override
        public List<String> list(String prefix, String afterKey, int limit) {
            return store.list(prefix, afterKey, limit);
        }

        @Override
        public TierStore at(TierLocation location) {
            return buckets.apply(location);
        }

        @Override
        public void delete(String key) {
            store.delete(key);
        }
    }
}

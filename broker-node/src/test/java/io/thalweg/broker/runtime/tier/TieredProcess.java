package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.CatalogHistory;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** A cluster of one broker and one partition, with the production uploads, catalogs and sweeps. */
final class TieredProcess {
    static final String TIER = new UUID(4, 4).toString();

    final TieredBroker broker;
    final TieredBroker.Led log;
    final CatalogPass catalogs;
    final TierSweeper sweeper;

    /** How far the wall clock is ahead of the time that the broker trusts. */
    long clockErrorMillis;

    /** What the disks have. */
    record Snapshot(ClusterImage image, long storedStart, long end) {}

    TieredProcess(MemoryTierStore bucket, TierSettings settings, Snapshot disks, long seed) {
        broker = new TieredBroker(
                1, Map.of("retention.ms", "-1", "local.retention.ms", "0"), settings, bucket, disks.image(), seed);
        log = broker.partitions.get(0);
        log.append((int) disks.end());
        log.release(disks.storedStart());
        var self = new BrokerId(1);
        catalogs = new CatalogPass(self, settings, bucket, broker.link, () -> broker.nowMillis);
        sweeper = new TierSweeper(self, bucket, Runnable::run, settings, broker.pass::requestCommit);
        broker.owned = catalogs::ownsTier;
    }

    static TieredProcess create(MemoryTierStore bucket, TierSettings settings) {
        return new TieredProcess(bucket, settings, new Snapshot(ClusterImage.empty(new UUID(1, 1)), 0, 0), 0);
    }

    Snapshot snapshot() {
        return new Snapshot(broker.metadata.image(), log.storedStart, log.end());
    }

    /** Starts another process at the same time, with the same bucket. */
    TieredProcess start(Snapshot disks, long seed) {
        var process = new TieredProcess(broker.bucket, broker.settings, disks, seed);
        process.broker.nowMillis = broker.nowMillis;
        return process;
    }

    void step() {
        broker.run(1);
        broker.abandoned.forEach(sweeper::request);
        broker.abandoned.clear();
        catalogs.run(broker.metadata.image(), broker.nowMillis + clockErrorMillis, broker.nowMillis);
        sweeper.run(broker.metadata.image(), broker.nowMillis);
        broker.pass.requestRepairs(sweeper.damage());
    }

    /** Skips some time, and then runs for four minutes. */
    void settle(Duration skipped) {
        broker.nowMillis += skipped.toMillis();
        IntStream.range(0, 480).forEach(pass -> step());
    }

    void deleteTopic() {
        broker.metadata.apply(new Command.DeleteTopic(log.id().topic()));
    }

    String error() {
        return catalogs.explain(broker.pass.figures()).lastError();
    }

    List<String> segments() {
        return broker.bucket.objects().keySet().stream()
                .filter(key -> key.startsWith(TIER))
                .toList();
    }

    /** Reads every record of the root, and returns their number. */
    long readTier() {
        return read(List.of(new TierReplay(broker.bucket, TIER, log.partition())));
    }

    /** Reads every record that an undo would restore, and returns their number. */
    long readSince(long millis) {
        return read(CatalogHistory.since(broker.bucket, TIER, millis, topic -> true, damage -> {
                    throw damage;
                })
                .replays(log.id()));
    }

    static long read(List<TierReplay> replays) {
        long count = 0;
        long offset = 0;
        for (TierReplay replay : replays) {
            offset = Math.max(offset, replay.startOffset());
            while (offset < replay.endOffset()) {
                long next = replay.read(offset).nextOffset();
                count += next - offset;
                offset = next;
            }
        }
        return count;
    }
}

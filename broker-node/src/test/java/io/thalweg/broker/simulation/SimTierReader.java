package io.thalweg.broker.simulation;

import static io.thalweg.broker.simulation.Oracle.require;

import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.remote.RemoteLog;
import io.thalweg.broker.runtime.remote.RemotePorts;
import io.thalweg.broker.runtime.remote.RemoteReads;
import io.thalweg.broker.simulation.RareEvents.Kind;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Consumers that read and search the bucket through one broker's cache, and compare the results with the model. */
final class SimTierReader {
    private static final int CACHE_BYTES = 24_000;
    private static final List<ReadMode> MODES = List.of(ReadMode.values());

    private final Simulation simulation;
    private final SimClock clock;
    private final RemoteReads reads;
    private final Map<PartitionUid, Partition> attached = new HashMap<>();
    private final Map<PartitionUid, Long> positions = new HashMap<>();
    private final Map<PartitionUid, Long> searchedTimes = new HashMap<>();

    SimTierReader(Simulation simulation, SimTiering tiering, Executor loaders) {
        this.simulation = simulation;
        this.clock = simulation.clock();
        TierStore store = tiering.bucket().connect(false);
        var ports = new RemotePorts(
                uid -> {
                    Partition partition = attached.get(uid);
                    return partition == null
                            ? new SegmentReader(store, SimTiering.KEYS, uid)
                            : SegmentReader.of(store, SimTiering.KEYS, partition)
                                    .preferringOrigin();
                },
                loaders,
                task -> clock.in(RemotePorts.TICK_MILLIS, task),
                clock::now);
        this.reads = new RemoteReads(ports, CACHE_BYTES);
    }

    /** Continues a read and a time lookup, for a layout whose log start is in the tier. */
    void step(SimReplica replica, Partition partition, LogLayout layout, TierModel model) {
        Inheritance inheritance = partition.tier().inheritance();
        if (inheritance.endOffset() > 0) {
            attached.put(replica.uid, partition);
        }
        var log = new RemoteLog(replica.uid, replica.toString(), replica.seed, layout.tier(), () -> {});
        long start = layout.logStart();
        long position = positions.getOrDefault(replica.uid, start);
        long offset = position >= start && layout.isInTier(position)
                ? position
                : clock.between(start, layout.storedStart() - 1);
        ReadMode mode = MODES.get(clock.pick(MODES.size()));
        LogSlice slice =
                valueOf(reads.read(log, offset, layout.storedStart(), 1 + clock.pick(600), mode, ByteBuffer::allocate));
        positions.put(replica.uid, slice == null ? offset : slice.nextOffset());
        if (slice != null) {
            require(
                    model.matches(log.root(), offset, slice.nextOffset(), mode, slice.batches()),
                    "T3",
                    () -> replica + " returns wrong " + mode + " records at " + offset);
            simulation.rare().seen(Kind.READ_FROM_TIER, true);
            simulation
                    .rare()
                    .seen(
                            Kind.READ_FROM_ORIGIN,
                            !inheritance.originsOf(offset, 1).isEmpty());
        }

        long time = searchedTimes.computeIfAbsent(replica.uid, unused -> clock.between(0, clock.now()));
        OptionalLong found = valueOf(reads.offsetForTime(log, time, start));
        if (found != null) {
            searchedTimes.remove(replica.uid);
            require(
                    found.equals(model.offsetForTime(log.root(), time, start)),
                    "T3",
                    () -> replica + " finds " + found + " for the time " + time);
            simulation.rare().seen(Kind.TIME_FOUND_IN_TIER, found.isPresent());
        }
    }

    private <T> @Nullable T valueOf(Outcome<T> outcome) {
        if (outcome instanceof Outcome.Found<T> found) {
            return found.value();
        }
        Refusal refusal = ((Outcome.Refused<T>) outcome).refusal();
        boolean failed = refusal instanceof Refusal.TierUnavailable;
        require(failed || refusal instanceof Refusal.Loading, "T5", () -> "a reader gets " + refusal);
        simulation.rare().seen(Kind.TIER_READ_FAILED, failed);
        return null;
    }
}

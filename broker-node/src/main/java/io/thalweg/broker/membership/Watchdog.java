package io.thalweg.broker.membership;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Vitals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures this broker's disk, CPU and links to the other brokers, for the heartbeats. It starts probes and reads their
 * age, but never waits for I/O, so it also reports a probe that never completes. All brokers run the same small probes
 * whatever their load, which makes their delays comparable. Confined to one thread, except for {@link #vitals}.
 */
public final class Watchdog {

    /** The time between two calls of {@link #tick}. */
    public static final long TICK_MILLIS = 100;

    private static final long DISK_PAUSE_MILLIS = 150;
    private static final long FAILURE_PAUSE_MILLIS = 1_000;
    private static final int MAX_WRITES_PER_TASK = 5;
    private static final int MAX_PINGS_PER_TICK = 2;
    /** A longer gap between two ticks is a pause of this process, which says nothing about its disk or network. */
    private static final long MAX_TICK_GAP_MILLIS = 300;
    /** One write or sync of the store can be large, so it counts only after this time. */
    private static final long STORE_STALL_MILLIS = 5_000;

    private final BrokerId self;
    private final Probes probes;
    private final CpuShortage cpu;
    private final LongSupplier nowMillis;
    private final Measurement disk = new Measurement();
    private final Measurement backlog = new Measurement();
    private Map<BrokerIdentity, Measurement> links = Map.of();
    private long tickedMillis;
    private long storeOperation;
    private long storeSinceMillis;
    private int nextPeer;
    private volatile Vitals vitals = Vitals.NONE;

    /** The operations that are measured. No method blocks. */
    public interface Probes {
        /** Writes and syncs one block in the data directory. */
        CompletableFuture<?> disk();

        /** Makes one round trip to the peer port of a broker. */
        CompletableFuture<?> ping(Broker peer);

        /** Runs an empty task on each network thread of the peer port. */
        CompletableFuture<?> networkThreads();

        /** Returns a number that identifies the oldest running write or sync of the store, or 0 if none is running. */
        long storeOperation();

        /** Returns the total time that the calling thread has waited for a CPU, or 0 if unknown. */
        long cpuWaitMillis();
    }

    /** @param nowMillis a monotonic clock, which any thread may read */
    public Watchdog(BrokerId self, Probes probes, CpuShortage cpu, LongSupplier nowMillis) {
        this.self = self;
        this.probes = probes;
        this.cpu = cpu;
        this.nowMillis = nowMillis;
        this.tickedMillis = nowMillis.getAsLong();
    }

    /** Returns the delays as of the last tick. */
    public Vitals vitals() {
        return vitals;
    }

    /** Reads the running probes, and starts those that are due. */
    public void tick(ClusterImage image) {
        long now = nowMillis.getAsLong();
        long elapsed = now - tickedMillis;
        long pause = elapsed > MAX_TICK_GAP_MILLIS ? elapsed : 0;
        tickedMillis = now;
        long diskMillis = Math.max(disk.read(pause), storeStallMillis(pause));
        disk.startAfter(DISK_PAUSE_MILLIS, probes::disk);
        // A network thread that writes to the log may be waiting for the disk.
        long backlogMillis = backlog.read(pause) - MAX_WRITES_PER_TASK * diskMillis;
        cpu.sample(probes.cpuWaitMillis(), backlogMillis, elapsed);
        backlog.startAfter(TICK_MILLIS, probes::networkThreads);
        vitals = new Vitals(diskMillis, probeLinks(image, pause), cpu.isStarved());
    }

    private long storeStallMillis(long pauseMillis) {
        long operation = probes.storeOperation();
        storeSinceMillis =
                operation != 0 && operation == storeOperation ? storeSinceMillis + pauseMillis : tickedMillis;
        storeOperation = operation;
        long age = tickedMillis - storeSinceMillis;
        return age >= STORE_STALL_MILLIS ? age : 0;
    }

    private Map<Integer, Long> probeLinks(ClusterImage image, long pauseMillis) {
        List<Broker> peers = image.brokers().stream()
                .filter(broker -> broker.active() && !broker.id().equals(self))
                .toList();
        Map<BrokerIdentity, Measurement> next = new HashMap<>();
        Map<Integer, Long> delays = new HashMap<>();
        for (int i = 0; i < peers.size(); i++) {
            Broker peer = peers.get(i);
            Measurement link = Objects.requireNonNullElseGet(links.get(peer.identity()), Measurement::new);
            next.put(peer.identity(), link);
            delays.put(
                    peer.id().value(),
                    Math.max(link.read(pauseMillis) - link.minMillis, link.isBroken() ? FAILURE_PAUSE_MILLIS : 0));
            if (Math.floorMod(i - nextPeer, peers.size()) < MAX_PINGS_PER_TICK) {
                link.startAfter(0, () -> probes.ping(peer));
            }
        }
        nextPeer = (nextPeer + MAX_PINGS_PER_TICK) % Math.max(1, peers.size());
        links = next;
        return delays;
    }

    private record Completion(long atMillis, boolean failed) {}

    /** A series of probes, of which at most one is running. */
    private final class Measurement {
        private @Nullable CompletableFuture<Completion> running;
        private long startedMillis;
        private long pausedMillis;
        private long idleSinceMillis = Long.MIN_VALUE;
        private long lastMillis;
        private long failures;
        private long minMillis = Long.MAX_VALUE;

        /** Returns the duration of the last probe, or the age of the running one if that is greater. */
        long read(long pauseMillis) {
            if (running == null) {
                return lastMillis;
            }
            pausedMillis += pauseMillis;
            if (!running.isDone()) {
                return Math.max(lastMillis, tickedMillis - startedMillis - pausedMillis);
            }
            Completion completion = running.join();
            running = null;
            failures = completion.failed() ? failures + 1 : 0;
            long millis = completion.atMillis() - startedMillis;
            minMillis = completion.failed() ? minMillis : Math.min(minMillis, millis);
            lastMillis = Math.max(0, millis - pausedMillis);
            idleSinceMillis = completion.atMillis() + (completion.failed() ? FAILURE_PAUSE_MILLIS : 0);
            return lastMillis;
        }

        /** Whether probes that used to succeed keep failing, which can take them no time at all. */
        boolean isBroken() {
            return failures > 1 && minMillis != Long.MAX_VALUE;
        }

        void startAfter(long idleMillis, Supplier<CompletableFuture<?>> probe) {
            if (running == null && tickedMillis - idleMillis >= idleSinceMillis) {
                startedMillis = tickedMillis;
                pausedMillis = 0;
                running =
                        probe.get().handle((result, problem) -> new Completion(nowMillis.getAsLong(), problem != null));
            }
        }
    }
}

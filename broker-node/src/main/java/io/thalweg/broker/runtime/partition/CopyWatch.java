package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.runtime.link.RuntimeListener;
import io.thalweg.broker.runtime.sending.CopyProgress;
import io.thalweg.metadata.model.BrokerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the new replicas that do not gain on the partitions that this broker leads, with one warning per target
 * broker. One thread calls {@link #check}, and any thread {@link #warnings}.
 */
public final class CopyWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CopyWatch.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long REPEAT_WARNING_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Supplier<Collection<HostedPartition>> partitions;
    private final RuntimeListener listener;
    private final LongSupplier nanos;
    private final Map<BrokerId, Long> warnedNanos = new HashMap<>();
    private long checkedNanos;
    private volatile List<String> warnings = List.of();

    private record Lagging(HostedPartition partition, CopyProgress.Traffic traffic) {}

    public CopyWatch(Supplier<Collection<HostedPartition>> partitions, RuntimeListener listener, LongSupplier nanos) {
        this.partitions = partitions;
        this.listener = listener;
        this.nanos = nanos;
        this.checkedNanos = nanos.getAsLong();
    }

    /** The result of the last check. Each warning includes the remedy. */
    public List<String> warnings() {
        return warnings;
    }

    /** Examines all copies if an interval has passed. */
    public void check() {
        long nowNanos = nanos.getAsLong();
        if (nowNanos - checkedNanos < INTERVAL_NANOS) {
            return;
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - checkedNanos);
        checkedNanos = nowNanos;
        warnedNanos.values().removeIf(since -> nowNanos - since >= REPEAT_WARNING_NANOS);
        Map<BrokerId, List<Lagging>> byTarget = laggingByTarget();
        List<String> found = new ArrayList<>();
        byTarget.forEach((target, copies) -> {
            long sentBytes = copies.stream()
                    .mapToLong(copy -> copy.traffic().sentBytes())
                    .sum();
            long appendedBytes = copies.stream()
                    .mapToLong(copy -> copy.traffic().appendedBytes())
                    .sum();
            String warning = warning(target, copies, sentBytes > 0);
            found.add(warning);
            if (warnedNanos.putIfAbsent(target, nowNanos) == null) {
                LOG.warn("{} (written: {} B/s, copied: {} B/s)", warning, appendedBytes / seconds, sentBytes / seconds);
            }
        });
        listener.laggingCopies(byTarget.values().stream().mapToInt(List::size).sum());
        warnings = List.copyOf(found);
    }

    private Map<BrokerId, List<Lagging>> laggingByTarget() {
        Map<BrokerId, List<Lagging>> byTarget = new TreeMap<>(Comparator.comparingInt(BrokerId::value));
        for (HostedPartition partition : partitions.get()) {
            partition.followerReads().copies().forEach((target, copy) -> {
                CopyProgress.Traffic traffic =
                        copy.progress().endInterval(partition.reader().isLeading());
                if (traffic != null) {
                    byTarget.computeIfAbsent(target, first -> new ArrayList<>()).add(new Lagging(partition, traffic));
                }
            });
        }
        return byTarget;
    }

    /** The text has no rates, so that a command that polls for it prints it once. */
    private static String warning(BrokerId target, List<Lagging> copies, boolean receives) {
        HostedPartition first = copies.stream()
                .map(Lagging::partition)
                .min(Comparator.comparing(partition -> partition.name().uid()))
                .orElseThrow();
        String others = copies.size() == 1 ? "" : " and " + (copies.size() - 1) + " more";
        String cause = receives
                ? "records are written faster than they are copied; raise replication.bulk.bytes.per.second on the"
                        + " source if it is set, check the disks and the network of both brokers, move fewer partitions"
                        + " at a time, or slow down the producers"
                : "the target receives nothing; check that it is running, healthy and has disk space, or cancel"
                        + " the reassignment";
        return "the reassignment of partition " + first.name().text() + others + " to broker " + target
                + " is not catching up: " + cause;
    }
}

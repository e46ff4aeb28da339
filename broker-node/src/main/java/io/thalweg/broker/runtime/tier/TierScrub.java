package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.DamagedSegment;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.TierBlock;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierLog;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds corrupt blocks before a consumer needs them. In each interval, it verifies the next segment of the partitions
 * that this broker leads, and the damaged blocks again. It stores nothing, and begins at a random segment, so that
 * restarts do not keep it in the same ones. Blocks; for one thread at a time.
 */
final class TierScrub {
    private static final Logger LOG = LoggerFactory.getLogger(TierScrub.class);

    private final long intervalMillis;

    /** In each partition, the first finding, and the one with the highest offset, which the disks may still have. */
    private final List<Finding> findings = new ArrayList<>();

    private long nextMillis = Long.MIN_VALUE;
    private int uid = -1;
    private long offset;

    /** @param offset in the block that has failed */
    private record Finding(PartitionUid uid, DamagedSegment damage, long offset) {}

    /** @param intervalMillis 0 for no scrub */
    TierScrub(long intervalMillis) {
        this.intervalMillis = intervalMillis;
    }

    /** The finding with the highest offset in each partition. */
    Map<PartitionUid, DamagedSegment> damage() {
        return findings.stream().collect(Collectors.toMap(Finding::uid, Finding::damage, (_, later) -> later));
    }

    /** @param led partitions of the step's safe image, whose segments no sweep has deleted */
    void run(SweepStep step, Collection<PartitionUid> led) {
        findings.removeIf(
                found -> !led.contains(found.uid()) || found.offset() < startOf(partition(step, found.uid())));
        if (nextMillis == Long.MIN_VALUE) {
            nextMillis = step.nowMillis() + intervalMillis;
        }
        if (intervalMillis == 0 || step.nowMillis() < nextMillis) {
            return;
        }
        nextMillis = step.nowMillis() + intervalMillis;
        try {
            findings.removeIf(found -> isRepaired(step, found));
            Partition next = advance(step, led);
            if (next != null) {
                verifySegment(step, next);
            }
        } catch (TierFailure outage) {
            LOG.debug("The scrub of the bucket continues after its next interval", outage);
        }
    }

    /** Moves the position to an uploaded record, and returns its partition; null if there is none. */
    private @Nullable Partition advance(SweepStep step, Collection<PartitionUid> led) {
        NavigableMap<Integer, Partition> tiered = new TreeMap<>();
        for (PartitionUid each : led) {
            Partition partition = partition(step, each);
            // An adoption verifies what it copies from an origin.
            if (startOf(partition) < partition.tier().endOffset()
                    && !partition.tier().isEmpty()
                    && !partition.tier().inheritance().isAttached()) {
                tiered.put(each.value(), partition);
            }
        }
        if (tiered.isEmpty()) {
            return null;
        }
        Partition current = tiered.get(uid);
        if (uid < 0) {
            var random = new SplittableRandom(step.current().index() ^ step.nowMillis());
            current = tiered.values().stream().toList().get(random.nextInt(tiered.size()));
            offset = random.nextLong(startOf(current), current.tier().endOffset());
        } else if (current == null || offset >= current.tier().endOffset()) {
            current = Objects.requireNonNullElse(tiered.higherEntry(uid), tiered.firstEntry())
                    .getValue();
            offset = 0;
        }
        uid = current.uid().value();
        offset = Math.max(offset, startOf(current));
        return current;
    }

    private void verifySegment(SweepStep step, Partition partition) {
        SegmentReader reader = reader(step, partition);
        long from = offset;
        try {
            TierSegment segment = new TierLog(partition.tier(), reader).segmentAt(from);
            for (TierBlock block : reader.index(segment).blocks()) {
                if (block.nextOffset() > startOf(partition)) {
                    from = block.nextOffset() - 1;
                    var unused = reader.block(segment, block);
                }
            }
            offset = segment.nextOffset();
        } catch (DamagedSegment damage) {
            LOG.warn(
                    "{} The leader uploads it again if the disks have its records. Otherwise restore the object, and"
                            + " run `thalweg backup verify`",
                    damage.problem());
            add(new Finding(partition.uid(), damage, from));
            offset = Math.max(from + 1, damage.nextOffset());
        }
    }

    private void add(Finding finding) {
        List<Finding> known = findings.stream()
                .filter(each -> each.uid().equals(finding.uid()))
                .toList();
        if (known.isEmpty() || finding.offset() > known.getLast().offset()) {
            known.stream().skip(1).forEach(findings::remove);
            findings.add(finding);
        }
    }

    private static boolean isRepaired(SweepStep step, Finding finding) {
        Partition partition = partition(step, finding.uid());
        TierRoot root = partition.tier();
        if (root.isEmpty() || finding.offset() >= root.endOffset()) {
            return true;
        }
        SegmentReader reader = reader(step, partition);
        try {
            TierSegment segment = new TierLog(root, reader).segmentAt(finding.offset());
            var unused = reader.block(segment, reader.index(segment).blockAt(finding.offset()));
            return true;
        } catch (DamagedSegment still) {
            return false;
        }
    }

    private static SegmentReader reader(SweepStep step, Partition partition) {
        return new SegmentReader(step.garbage().store(), step.garbage().keys(), partition.uid()).searching();
    }

    private static Partition partition(SweepStep step, PartitionUid uid) {
        return Objects.requireNonNull(step.safe().partition(uid));
    }

    private static long startOf(Partition partition) {
        return Math.max(partition.trimmedTo(), partition.tier().startOffset());
    }
}

package io.thalweg.broker.runtime.cleaner;

import io.thalweg.broker.compaction.Heirs;
import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.runtime.access.Descendants;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicGrowth;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the compaction of the descendants of a led partition, and stores how far its cleanings have absorbed them.
 * For the cleaner's thread, in one leader epoch.
 */
final class Absorber {
    private static final long POLL_MILLIS = 2_000;

    private final PartitionId id;
    private final long leaderEpoch;
    private final Descendants calls;
    private final Pacer pacer;
    private @Nullable Round running;
    private @Nullable Round finished;

    Absorber(PartitionId id, long leaderEpoch, Descendants calls, Pacer pacer) {
        this.id = id;
        this.leaderEpoch = leaderEpoch;
        this.calls = calls;
        this.pacer = pacer;
    }

    /** The offset from which a partition's tombstones must not age. */
    static long absorbedTo(@Nullable ClusterImage image, PartitionId id) {
        Topic topic = image == null ? null : image.topic(id.topic());
        if (topic == null) {
            return image == null ? TopicGrowth.ALL : 0;
        }
        return topic.config().keyIndex() ? topic.lineage().growth().absorbedTo(id.index()) : TopicGrowth.ALL;
    }

    /** Returns the descendants as they last responded; null if a cleaning could absorb nothing further. */
    @Nullable
    Round look(ClusterImage image, LogLayout layout) {
        Topic topic = image.topic(id.topic());
        if (topic == null
                || !topic.config().keyIndex()
                || topic.growth().splits().isEmpty()) {
            return null;
        }
        if (running != null && running.done.isDone()) {
            finished = running;
            running = null;
        }
        if (running == null && (finished == null || pacer.nowMillis() - finished.beganMillis >= POLL_MILLIS)) {
            running = new Round(image, topic.lineage());
        }
        Round round = finished;
        if (round == null) {
            return null;
        }
        // A log without records cannot be cleaned, and need not be.
        long first = Math.max(layout.logStart(), topic.growth().gapOf(id.index()));
        if (first >= Math.min(round.fence(), layout.recordsEnd())) {
            Map<Integer, Long> all = new HashMap<>();
            round.open.stream()
                    .filter(heir -> round.absorbed(topic.growth(), heir) != TopicGrowth.ALL)
                    .forEach(heir -> all.put(heir, TopicGrowth.ALL));
            round.store(all);
            return null;
        }
        return round.decide(topic.growth()) ? round : null;
    }

    /** One question to each descendant that is not absorbed for good. */
    final class Round implements Heirs {
        private final ClusterImage image;
        private final Topic topic;
        private final long beganMillis = pacer.nowMillis();

        /** Each after its parent. */
        private final List<Integer> open;

        private final Map<Integer, Descendants.Progress> progress = new ConcurrentHashMap<>();
        private final CompletableFuture<Void> done;
        private final Map<Integer, Long> bounds = new HashMap<>();

        private Round(ClusterImage image, Topic topic) {
            this.image = image;
            this.topic = topic;
            TopicGrowth growth = topic.growth();
            this.open = growth.descendantsOf(id.index()).stream()
                    .filter(heir -> !growth.isClosed(heir))
                    .toList();
            boolean needed = open.stream().anyMatch(heir -> absorbed(growth, heir) != TopicGrowth.ALL);
            this.done = CompletableFuture.allOf(open.stream()
                    .filter(_ -> needed)
                    .map(heir -> calls.progress(new PartitionId(id.topic(), heir))
                            .handle((found, _) -> found == null ? null : progress.put(heir, found)))
                    .toArray(CompletableFuture<?>[]::new));
        }

        /** Whether a restore or a mirror has yet to leave the topic to its leaders. */
        boolean isCopied() {
            return topic.growth().splits().stream().anyMatch(Split::copied);
        }

        private long absorbed(TopicGrowth growth, int heir) {
            return growth.absorbed().getOrDefault(new TopicGrowth.Kin(id.index(), heir), 0L);
        }

        private long fenceOf(int heir) {
            Split origin = Objects.requireNonNull(topic.growth().originOf(heir));
            return origin.fenceOf(heir);
        }

        private long finalTrimOf(int heir) {
            Partition partition = image.partition(new PartitionId(id.topic(), heir));
            return partition == null ? 0 : partition.trimmedTo();
        }

        /** Sets the bounds, and returns whether one is above what is absorbed now. */
        private boolean decide(TopicGrowth now) {
            bounds.clear();
            for (int heir : open) {
                Descendants.Progress own = progress.get(heir);
                boolean advanced = own != null
                        && own.logStart() <= Math.max(fenceOf(heir), finalTrimOf(heir))
                        && own.cleanedTo() > absorbed(now, heir)
                        && followsDecidedRecords(heir);
                bounds.put(heir, own != null && advanced ? own.cleanedTo() : 0);
            }
            return bounds.values().stream().anyMatch(bound -> bound > 0);
        }

        /** An open transaction in a partition between the two may still check the version below its record. */
        private boolean followsDecidedRecords(int heir) {
            int parent = topic.growth().ancestorsOf(heir).getFirst();
            Descendants.Progress between = progress.get(parent);
            return parent == id.index()
                    || (between != null && between.stableEnd() >= fenceOf(heir) && followsDecidedRecords(parent));
        }

        @Override
        public long fence() {
            return open.stream()
                    .filter(heir -> topic.growth().ancestorsOf(heir).getFirst() == id.index())
                    .mapToLong(this::fenceOf)
                    .reduce(0, Math::max);
        }

        @Override
        public Map<Integer, Long> bounds() {
            return bounds;
        }

        @Override
        public List<Integer> of(ByteBuffer key) {
            int owner = KeyScheme.partitionOf(key, topic.partitions().size());
            return owner == id.index()
                    ? List.of()
                    : Stream.concat(Stream.of(owner), topic.growth().ancestorsOf(owner).stream())
                            .filter(bounds::containsKey)
                            .toList();
        }

        @Override
        public @Nullable List<Boolean> haveSuccessors(int descendant, List<ByteBuffer> keys) {
            List<Boolean> found = pacer.await(calls.haveRecords(
                            new PartitionId(id.topic(), descendant), keys, bounds.getOrDefault(descendant, 0L))
                    .exceptionally(_ -> List.of()));
            return found.size() == keys.size() ? found : null;
        }

        /** If the metadata does not take the offsets, a later cleaning finds them again. */
        void store(Map<Integer, Long> offsets) {
            Partition partition = image.partition(id);
            Broker leader = partition == null || partition.leader() == null ? null : image.broker(partition.leader());
            if (partition != null
                    && leader != null
                    && partition.leaderEpoch().value() == leaderEpoch
                    && !offsets.isEmpty()) {
                var change = new GrowthChange.Absorb(
                        leader.identity(), id.index(), partition.leaderEpoch(), image.index(), offsets);
                pacer.await(calls.store(id.topic(), change).handle((_, _) -> true));
            }
        }
    }
}

package io.thalweg.broker.simulation;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ChainHash;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.tier.BatchSource;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.SegmentUpload;
import io.thalweg.broker.tier.SegmentWriter;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.TopicId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;

/**
 * Another cluster's tier, which a topic attaches during the faults. Its batches have another seed, a leader epoch from
 * the future, and the producer ids of the simulated cluster. Its objects disappear as soon as they count as adopted.
 */
final class SimOrigin {
    static final TierLocation LOCATION = new TierLocation("s3://origin/path", "", "");

    private static final UUID TIER_ID = new UUID(6, 6);
    private static final TierKeys KEYS = new TierKeys(TIER_ID.toString());
    private static final PartitionUid UID = new PartitionUid(77);
    private static final PartitionId RESTORED = new PartitionId(new TopicId(new UUID(99, 4)), 0);
    private static final BatchSeed NEW_SEED = new BatchSeed(99, 4, 0);
    private static final BatchSeed OLD_SEED = new BatchSeed(98, 98, 0);

    private final Simulation simulation;
    private final SimTiering tiering;
    private final SimClock clock;
    private final MemoryTierStore objects;
    private final NavigableMap<Long, RecordBatch> stored = new TreeMap<>();

    /** What a replay would have appended, by the origin's chain hash. */
    private final Map<Long, RecordBatch> expected = new LinkedHashMap<>();

    private TierRoot root = TierRoot.NONE;
    private long chain;

    SimOrigin(Simulation simulation, SimTiering tiering) {
        this.simulation = simulation;
        this.tiering = tiering;
        this.clock = simulation.clock();
        this.objects = tiering.bucket().origin();
        for (int uploads = 1 + clock.pick(20); uploads > 0; uploads--) {
            upload();
        }
    }

    private void upload() {
        long end = root.endOffset() + 1 + clock.pick(5);
        LongStream.range(root.endOffset(), end).forEach(this::append);
        var writer = new SegmentWriter(
                root,
                new SegmentReader(objects, KEYS, UID),
                0,
                tiering.plan().settings().sizes(),
                () -> clock.between(0, Long.MAX_VALUE - 1));
        BatchSource source = (from, to, maxBytes, memory) -> new LogSlice(
                from, from + 1, Objects.requireNonNull(stored.get(from)).bytes());
        for (long next = root.endOffset(); next < end; ) {
            SegmentUpload upload = writer.add(source, SimOrigin::isAborted, next, end);
            upload.send(objects, KEYS, UID);
            next = upload.segment().nextOffset();
        }
        root = writer.root(chain);
    }

    private static boolean isAborted(RecordBatch batch) {
        return batch.isTransactional() && !TierModel.commits(batch.producerId());
    }

    private void append(long offset) {
        RecordBatch plain = new BatchBuilder(OLD_SEED)
                .producer(1 + clock.pick(12), 0, offset)
                .add(new byte[0], new byte[clock.pick(300)], clock.between(0, 1_000))
                .build();
        long millis = tiering.time().earliestMillis() - 1_000 + 5 * offset;
        plain.stamp(offset, 0, millis);
        RecordBatch copy = CopiedBatches.copy(plain, NEW_SEED);
        RecordBatch batch = clock.chance(0.3) ? TransactionFixtures.transactional(plain, 1) : plain;
        batch.stamp(offset, 1_000_000, millis);
        stored.put(offset, batch);
        chain = ChainHash.next(chain, batch.crc(), offset, batch.leaderEpoch(), millis);
        expected.put(chain, isAborted(batch) ? CopiedBatches.gap(offset, offset + 1, NEW_SEED) : copy);
    }

    /** Retries while  no broker is active, and sends a late duplicate. */
    void attach() {
        SimMetadata metadata = simulation.metadata();

        ClusterImage image = metadata.image();
        var topic = new Command.CreateTopic(
                RESTORED.topic(),
                "restored",
                false,
                simulation.topicConfig("fsync"),
                List.of(image.partitions().iterator().next().goal()));
        long logStart = clock.chance(0.5) ? 0 : clock.pick((int) root.endOffset());
        Command command = new TierChange.Attach(
                        topic, new TierSource(LOCATION, TIER_ID, List.of(new TierSource.Log(0, UID, root, logStart))))
                .command();
        if (!CommandApply.apply(image, command, image.index() + 1).reply().accepted()) {
            if (!simulation.chaos().isOver()) {
                clock.in(50, this::attach);
            }
            return;
        }
        var uid = new PartitionUid(image.counters().nextPartitionUid());
        tellOracles(uid, logStart);
        metadata.apply(command);
        simulation.addProducers(uid);
        clock.in(clock.between(0, 2_000), () -> metadata.apply(command));
    }

    private void tellOracles(PartitionUid uid, long logStart) {
        TierModel model = tiering.oracle().model(uid);
        model.permitDeletion(logStart);
        long before = 0;
        for (Map.Entry<Long, RecordBatch> batch : expected.entrySet()) {
            RecordBatch original =
                    Objects.requireNonNull(stored.get(batch.getValue().baseOffset()));
            simulation
                    .oracle()
                    .committed(uid)
                    .append(simulation.oracle().history(uid).inherited(original, before, batch.getKey()));
            model.inherited(original, batch.getValue(), batch.getKey());
            before = batch.getKey();
        }
    }

    /** Readers with an older root must now find the copy. */
    static void forget(MemoryTierStore origin, TierSegment adopted) {
        origin.objects().remove(KEYS.segment(UID, adopted));
    }
}

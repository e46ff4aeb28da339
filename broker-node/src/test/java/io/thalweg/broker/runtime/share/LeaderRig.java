package io.thalweg.broker.runtime.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.IndexSpace;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A {@link ShareLeaders} without threads, on virtual time. It takes a turn only when its mailbox or timer asks. */
final class LeaderRig {
    static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    static final GroupId GROUP = new GroupId("mail");
    static final ShareKey KEY = key(GROUP, 0);
    static final LeaderLimits LIMITS = new LeaderLimits(64 << 20, 64 << 20, 1_000, 10_000);
    static final int COORDINATOR_PARTITIONS = 2;
    static final long HOUR = 3_600_000;

    private static final ClusterImage IMAGE = image();

    final MemoryPartition log = new MemoryPartition();
    final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    final List<PlainRecord> deadLetters = new ArrayList<>();
    final List<Long> sentLetterIds = new ArrayList<>();
    final ArrayDeque<Runnable> readerJobs = new ArrayDeque<>();

    /** Decides the outcome of an append to the dead-letter topic. */
    Function<List<PlainRecord>, CompletableFuture<Void>> deadLetterTopic =
            records -> CompletableFuture.completedFuture(null);

    boolean diskHangs;
    boolean indexDiskFull;
    long wallMillis = 1_790_000_000_000L;
    int turns;
    ShareLeaders leaders;

    private final LeaderLimits limits;
    private ShareLoop loop;
    private ClusterImage image = IMAGE;

    /** Negative, as {@code System.nanoTime} may be. */
    private long millis = -7_000_300;

    private long turnAtMillis = Long.MAX_VALUE;

    /** @param settings names and values, in addition to those of a native group */
    LeaderRig(String... settings) {
        this(LIMITS, settings);
    }

    LeaderRig(LeaderLimits limits, String... settings) {
        this.limits = limits;
        create(GROUP, settings);
        loop = new ShareLoop(ports(), limits, readerJobs::add, () -> {});
        leaders = new ShareLeaders(loop, limits, loop::close);
    }

    ShareLeaderPorts ports() {
        DeadLetterWriter writer = (topic, letters) -> {
            letters.forEach(letter -> sentLetterIds.add(letter.id()));
            List<PlainRecord> records =
                    letters.stream().map(DeadLetterWriter.Letter::record).toList();
            return deadLetterTopic.apply(records).thenRun(() -> deadLetters.addAll(records));
        };
        return new ShareLeaderPorts(
                log,
                coordinator,
                writer,
                () -> image,
                new LoopClock(() -> wallMillis, () -> millis * 1_000_000),
                new IndexSpace.Segments() {
                    @Override
                    public @Nullable LongBuffer push() {
                        return indexDiskFull ? null : new IndexSpace.HeapSegments().push();
                    }

                    @Override
                    public void pop() {}
                });
    }

    void setRetention(long millis) {
        long version = Objects.requireNonNull(image.topic(TOPIC)).version();
        change(new Command.AlterTopic(
                TOPIC,
                version,
                Map.of("retention.ms", Long.toString(millis)),
                Set.of(),
                COORDINATOR_PARTITIONS,
                List.of()));
    }

    private void change(Command command) {
        image = apply(image, command);
    }

    static ShareKey key(GroupId group, int partition) {
        return new ShareKey(group, new PartitionId(TOPIC, partition));
    }

    void create(GroupId group, String... settings) {
        Map<String, String> all = new HashMap<>(ShareSettingCatalogue.NATIVE_DEFAULTS);
        all.putAll(pairs(settings));
        coordinator.shard.create(group, all, 0);
    }

    void alter(String... settings) {
        coordinator.shard.alter(GROUP, Map.of(), pairs(settings), Set.of(), false, 0);
    }

    private static Map<String, String> pairs(String... settings) {
        Map<String, String> map = new HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            map.put(settings[i], settings[i + 1]);
        }
        return map;
    }

    /** The leader crashes, and another broker leads the same log. */
    void failOver() {
        log.leaderEpoch++;
        log.watchers.clear();
        readerJobs.clear();
        loop = new ShareLoop(ports(), limits, readerJobs::add, () -> {});
        leaders = new ShareLeaders(loop, limits, loop::close);
    }

    /** Runs until nothing can happen without time passing. */
    void run() {
        for (int i = 0; i < 20_000; i++) {
            if (loop.hasMail() || millis >= turnAtMillis) {
                turns++;
                long delay = loop.turn();
                turnAtMillis = delay == Long.MAX_VALUE ? delay : millis + delay;
            } else if (!diskHangs && !readerJobs.isEmpty()) {
                readerJobs.remove().run();
            } else {
                return;
            }
        }
        throw new AssertionError("the share thread never comes to rest");
    }

    /** Stops the share thread in its next turn, before the requests that follow this call. */
    void stall(long forMillis) {
        loop.post(() -> millis += forMillis);
    }

    void advance(long byMillis) {
        long end = millis + byMillis;
        run();
        while (millis < end) {
            long step = Math.min(end, turnAtMillis) - millis;
            millis += step;
            wallMillis += step;
            run();
        }
    }

    /** Appends a batch with a record for each key. The value is the offset. */
    RecordBatch produce(String... keys) {
        BatchBuilder batch = new BatchBuilder(MemoryPartition.SEED);
        for (String key : keys) {
            batch.add(utf8(key), utf8(Long.toString(log.logEnd + batch.recordCount())), wallMillis);
        }
        return append(batch.build());
    }

    void produce(int batches, int records, int valueBytes) {
        for (int i = 0; i < batches; i++) {
            BatchBuilder batch = new BatchBuilder(MemoryPartition.SEED);
            for (int j = 0; j < records; j++) {
                batch.add(utf8("k" + (log.logEnd + j)), new byte[valueBytes], wallMillis);
            }
            append(batch.build());
        }
    }

    void produceAt(long timestampMillis) {
        append(new BatchBuilder(MemoryPartition.SEED)
                .add(utf8("k" + log.logEnd), utf8("later"), timestampMillis)
                .build());
    }

    /** Appends records whose keys and delays are functions of their offsets. */
    void schedule(int records, LongFunction<String> key, LongUnaryOperator delayMillis) {
        long end = log.logEnd + records;
        while (log.logEnd < end) {
            BatchBuilder batch = new BatchBuilder(MemoryPartition.SEED);
            for (long offset = log.logEnd; offset < Math.min(end, log.logEnd + 500); offset++) {
                batch.add(utf8(key.apply(offset)), new byte[1], wallMillis + delayMillis.applyAsLong(offset));
            }
            append(batch.build());
        }
    }

    /** Receives as a worker does that waits, so that the leader has read whatever it needs. */
    Acquired poll(int maxRecords) {
        Subscription waiter = leaders.awaitAvailable(KEY, maxRecords, () -> {});
        run();
        waiter.close();
        return receive(maxRecords);
    }

    RecordBatch append(RecordBatch batch) {
        return log.add(batch, wallMillis);
    }

    CompletableFuture<Acquired> ask(ShareKey key, int maxRecords) {
        return leaders.acquire(new AcquireRequest(key, null, maxRecords, Integer.MAX_VALUE, 0, false));
    }

    Acquired receive(int maxRecords) {
        return await(ask(KEY, maxRecords));
    }

    Acquired fetch(String member, int maxRecords, boolean mayExceed) {
        return await(leaders.acquire(new AcquireRequest(KEY, member, maxRecords, Integer.MAX_VALUE, 0, mayExceed)));
    }

    CompletableFuture<List<AckResult>> report(ShareKey key, Acquired acquired, ShareOutcome outcome, long... only) {
        List<Acknowledgement> acks = new ArrayList<>();
        for (Acquired.Single record : singles(acquired)) {
            if (only.length == 0 || LongStream.of(only).anyMatch(offset -> offset == record.offset())) {
                var claim =
                        new LockClaim.Delivery(acquired.stateEpoch(), acquired.ownerEpoch(), record.deliveryCount());
                acks.add(
                        new Acknowledgement(record.offset(), record.offset(), claim, outcome, OptionalInt.empty(), ""));
            }
        }
        return leaders.acknowledge(key, acks);
    }

    /** Acknowledges the given offsets, or else all records, and expects success. */
    void ack(Acquired acquired, ShareOutcome outcome, long... only) {
        assertThat(await(report(KEY, acquired, outcome, only))).containsOnly(AckResult.APPLIED);
    }

    ShareFigures figures() {
        return await(leaders.figures(KEY));
    }

    ShareSnapshot snapshot() {
        advance(ShareLoop.SNAPSHOT_MILLIS);
        return leaders.snapshot();
    }

    <T> T await(CompletableFuture<T> future) {
        run();
        assertThat(future).isDone();
        return future.join();
    }

    ShareError errorOf(CompletableFuture<?> future) {
        run();
        assertThat(future).isCompletedExceptionally();
        return ((ShareException) future.handle((result, failure) -> failure).join()).error();
    }

    static List<Acquired.Single> singles(Acquired acquired) {
        return acquired.parts().stream().map(Acquired.Single.class::cast).toList();
    }

    static List<Long> offsets(Acquired acquired) {
        return singles(acquired).stream().map(Acquired.Single::offset).toList();
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? "null"
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    private static ClusterImage image() {
        BrokerId broker = new BrokerId(1);
        ClusterImage image = apply(
                ClusterImage.empty(new UUID(1, 1)),
                new Command.RegisterBroker(new BrokerRegistration(
                        broker,
                        new UUID(4, 4),
                        new UUID(3, 3),
                        new TreeMap<>(Map.of("peer", new Endpoint("b1", 7401))),
                        "",
                        RestartKind.LOSSY,
                        BrokerEpoch.NONE,
                        0,
                        List.of(),
                        FeatureLevel.SUPPORTED)));
        image = apply(
                image,
                new Command.ActivateBroker(
                        Objects.requireNonNull(image.broker(broker)).identity()));
        Map<String, String> config = Map.of("min.insync.replicas", "1", "retention.ms", Long.toString(24 * HOUR));
        List<List<BrokerId>> replicas = Collections.nCopies(COORDINATOR_PARTITIONS, List.of(broker));
        TopicId internal = new TopicId(new UUID(9, 9));
        image = apply(image, new Command.CreateTopic(internal, GroupCoordinators.TOPIC, true, config, replicas));
        return apply(image, new Command.CreateTopic(TOPIC, "mails", false, config, replicas));
    }

    private static ClusterImage apply(ClusterImage image, Command command) {
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        assertThat(applied.reply().accepted()).as("%s", applied.reply()).isTrue();
        return applied.image();
    }
}

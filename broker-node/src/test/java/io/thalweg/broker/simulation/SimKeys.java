package io.thalweg.broker.simulation;

import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.keys.FixedLimit;
import io.thalweg.broker.keys.HotKeys;
import io.thalweg.broker.keys.KeyIndex;
import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyQuery;
import io.thalweg.broker.keys.KeyResult;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.keys.KeyedLog;
import io.thalweg.broker.keys.KeyedRecord;
import io.thalweg.broker.keys.MemoryKeyStore;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.ErasureMarks;
import io.thalweg.broker.record.KeyHash;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.ProducerAppend;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.ReplicaPositions;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs the production key index on every replica, with a hash of four bits, and clients that read and append by key on
 * every broker that believes that it leads.
 *
 * <ul>
 *   <li>K1: a result equals a scan of the log, and a key is absent only if it was at some moment of the lookup.
 *   <li>K2: it covers all records that were committed or acknowledged when the lookup began.
 *   <li>K3: between the lookup of a conditional append and its record, the key has no other record.
 *   <li>K4: once the cluster is well, every lookup ends, and no generation is left behind.
 * </ul>
 */
final class SimKeys {
    static final KeyScheme SCHEME = new KeyScheme(0, 1, key -> KeyHash.of(key) & 15);

    /** The only key with tombstones, which expire when a clock jumps. */
    static final String DELETED_KEY = "deleted";

    private static final int MAX_STEPS = 100;

    enum Event {
        FOUND,
        ABSENT,
        NEXT_PAGE,
        RESUMED_AFTER_LOAD,
        APPENDED,
        APPEND_REPEATED,
        INDEX_SURVIVED_A_CRASH
    }

    private final Simulation simulation;
    private final SimClock clock;
    private final Set<Event> seen;
    private final Map<SimBroker, Host> hosts = new HashMap<>();
    private boolean stopped;
    private boolean erases;

    /** The store of a broker, and the indexes of its current process. */
    private static final class Host {
        final MemoryKeyStore store = new MemoryKeyStore();
        final Map<PartitionUid, KeyIndex> indexes = new HashMap<>();

        /** The replicas whose indexer has looked at the log, and has yet to read it. */
        final Set<PartitionUid> busy = new HashSet<>();

        long life;
    }

    SimKeys(Simulation simulation, Set<Event> seen) {
        this.simulation = simulation;
        this.clock = simulation.clock();
        this.seen = seen;
        clock.in(500, this::act);
    }

    /** Makes the tombstones of {@link #DELETED_KEY} erase it. */
    SimKeys erasing() {
        erases = true;
        return this;
    }

    /** As the broker computes them for a producer's batch. */
    static BatchKeys keysOf(RecordBatch batch) {
        return BatchKeys.of(BatchRecords.decode(batch).stream()
                .mapToLong(record -> SCHEME.hash(Objects.requireNonNull(record.key())))
                .toArray());
    }

    private void act() {
        SimBroker broker = simulation.randomBroker();
        for (SimReplica replica : broker.replicas()) {
            if (clock.chance(0.3)) {
                later(replica, () -> keepUp(replica));
            }
            if (replica.core.role().leads()) {
                call(replica);
            }
        }
        if (!stopped) {
            clock.in(clock.between(1, 20), this::act);
        }
    }

    private void call(SimReplica replica) {
        String written = Long.toString(clock.chance(0.8) ? 2L * clock.pick(5) : clock.pick(400));
        ByteBuffer key = StandardCharsets.US_ASCII.encode(clock.chance(0.2) ? DELETED_KEY : written);
        switch (clock.pick(4)) {
            case 0 -> new Call(replica, KeyQuery.of(KeyQuery.Kind.LATEST, key), found -> {}).start();
            case 1 ->
                new Call(replica, new KeyQuery(KeyQuery.Kind.HISTORY, key, clock.pick(200), 3), found -> {}).start();
            case 2 -> append(replica, key, KeyQuery.Kind.VERSION);
            default -> append(replica, key, KeyQuery.Kind.INDEXED_VERSION);
        }
    }

    /** Runs a task with everything written, if the process still has the replica. */
    private void later(SimReplica replica, Runnable task) {
        SimBroker broker = replica.broker;
        long life = broker.life();
        clock.in(
                clock.delay(3, 60),
                () -> broker.post(life, () -> {
                    broker.turn().finish();
                    if (broker.replica(replica.uid) == replica) {
                        task.run();
                    }
                }));
    }

    private Host host(SimBroker broker) {
        Host host = hosts.computeIfAbsent(broker, unused -> new Host());
        if (host.life != broker.life()) {
            host.life = broker.life();
            host.indexes.clear();
            host.busy.clear();
            host.store.crash(clock.pick(3) / 2.0);
            see(Event.INDEX_SURVIVED_A_CRASH, host.store.rowCount() > 0);
        }
        return host;
    }

    private KeyIndex index(SimReplica replica) {
        Host host = host(replica.broker);
        return host.indexes.computeIfAbsent(
                replica.uid,
                uid -> new KeyIndex(
                        new KeyIndex.Environment(host.store, new HotKeys(4_096), new FixedLimit(), 1_000, rows -> {}),
                        SCHEME,
                        KeyIndex.storedIn(host.store).getOrDefault(uid.value(), new TreeMap<>())));
    }

    /** Runs without demotions have no leases, and get a perfect one. */
    private KeyedLog view(SimReplica replica) {
        ReplicaPositions positions = replica.core.positions();
        boolean leads = positions.role().leads();
        SimSession session = replica.broker.session();
        boolean current = partition(replica).leaderEpoch().equals(positions.leaderEpoch());
        boolean broken = session.isLeaseBrokenFor(positions.leaderEpoch().value());
        return new KeyedLog(
                replica.logical(),
                positions.leaderEpoch().value(),
                positions.logEnd(),
                leads,
                leads && positions.servesLatest(),
                simulation.variant().supervision() != null ? session.leased() && (current || !broken) : current,
                simulation.plan().otherAcks() != Acks.ALL);
    }

    private Partition partition(SimReplica replica) {
        return Objects.requireNonNull(simulation.metadata().image().partition(replica.uid));
    }

    /** The indexer has a thread of its own, so the log may change between its look and its read. */
    private void keepUp(SimReplica replica) {
        Host host = host(replica.broker);
        KeyedLog log = view(replica);
        if (host.busy.add(replica.uid)) {
            later(replica, () -> {
                host.busy.remove(replica.uid);
                index(replica).catchUp(log, clock.now());
                index(replica).renew(view(replica), clock.now());
                if (clock.chance(0.1)) {
                    host.store.checkpoint(false);
                }
            });
        }
    }

    private void append(SimReplica replica, ByteBuffer key, KeyQuery.Kind kind) {
        new Call(replica, KeyQuery.of(kind, key), found -> later(replica, () -> send(replica, key, found))).start();
    }

    private void send(SimReplica replica, ByteBuffer key, KeyResult found) {
        SimBroker broker = replica.broker;
        long token = simulation.nextToken();
        boolean deletes = key.equals(StandardCharsets.US_ASCII.encode(DELETED_KEY)) && clock.chance(0.5);
        ByteBuffer value = deletes ? null : StandardCharsets.US_ASCII.encode(Long.toString(token));
        RecordBatch batch = new BatchBuilder(replica.seed)
                .add(new PlainRecord(key, value, List.of(), clock.now()))
                .build();
        var request = new ProducerAppend(
                token,
                deletes && erases ? ErasureMarks.mark(batch, replica.seed) : batch,
                Acks.ALL,
                ProducerAppend.ANY_LOG_END,
                broker.monotonicMillis() + 300,
                null,
                found.asCondition());
        simulation.oracle().appends().onOwnRequest(request);
        broker.turn().expect(token, answer -> {
            Appended appended = answer.appended();
            if (appended != null) {
                see(Event.APPENDED, true);
                later(replica, () -> checkAppend(replica, key, found, appended));
            } else if (answer.rejection() instanceof Rejection.LogEndMismatch && !stopped) {
                see(Event.APPEND_REPEATED, true);
                append(replica, key, KeyQuery.Kind.VERSION_AT_LOG_END);
            }
        });
        broker.turn().call(replica, core -> core.onAppend(request));
    }

    private void checkAppend(SimReplica replica, ByteBuffer key, KeyResult found, Appended appended) {
        if (replica.core.positions().leaderEpoch().value() == appended.leaderEpoch()) {
            List<Long> between = offsets(scan(replica, key, found.end(), appended.baseOffset()));
            Oracle.require(between.isEmpty(), "K3", () -> replica + " appended at " + appended + " after " + between);
        }
    }

    /** The records of a key, as a consumer reads them. */
    private static List<KeyedRecord> scan(SimReplica replica, ByteBuffer key, long from, long end) {
        LogicalLog log = replica.logical();
        List<KeyedRecord> records = new ArrayList<>();
        long start = Math.max(from, log.layout().logStart());
        for (long offset = start; offset < end; ) {
            LogSlice slice = log.read(offset, Integer.MAX_VALUE, ByteBuffer::allocate);
            Oracle.require(slice.nextOffset() > offset, "S23", () -> replica + " cannot be read: " + log.layout());
            RecordBatches.of(slice.batches()).forEach(batch -> collect(batch, key, records));
            offset = slice.nextOffset();
        }
        records.removeIf(record -> record.offset() < start || record.offset() >= end);
        return records;
    }

    private static void collect(RecordBatch batch, ByteBuffer key, List<KeyedRecord> records) {
        if (batch.isControl()) {
            return;
        }
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                if (key.equals(walk.key())) {
                    records.add(new KeyedRecord(
                            walk.offset(), walk.toPlain(), batch.appendTimeMillis(), batch.leaderEpoch()));
                }
            }
        }
    }

    private static List<Long> offsets(List<KeyedRecord> records) {
        return records.stream().map(KeyedRecord::offset).toList();
    }

    private void see(Event event, boolean happened) {
        if (happened) {
            seen.add(event);
        }
    }

    /** To be called when the cluster is well again. */
    void checkRecovery() {
        stopped = true;
        simulation.runUntil(clock.now() + 1_000);
        for (SimBroker broker : simulation.brokers()) {
            for (SimReplica replica : List.copyOf(broker.replicas())) {
                boolean[] served = {!replica.core.role().leads()};
                var query = new KeyQuery(KeyQuery.Kind.HISTORY, StandardCharsets.US_ASCII.encode("0"), 0, 1_000);
                new Call(replica, query, found -> served[0] = true).start();
                for (int waited = 0; waited < 100 && !served[0]; waited++) {
                    simulation.runUntil(clock.now() + 50);
                }
                Oracle.require(served[0], "K4", () -> replica + " serves no lookup");
            }
            int generations = host(broker).store.generations().size();
            Oracle.require(
                    generations <= 2 * broker.replicas().size(),
                    "K4",
                    () -> "broker " + broker.id() + " has " + generations + " generations");
        }
    }

    /** One lookup, whose steps are separate events. */
    private final class Call {
        private final SimReplica replica;
        private final KeyQuery query;
        private final KeyLookup lookup;
        private final Consumer<KeyResult> done;
        private final long committedEnd;
        private final long recoveryEpoch;
        private final KeyedLog began;
        private int steps;
        private boolean loaded;
        private boolean wasAbsent;
        private List<Long> scannedLayout = List.of();

        Call(SimReplica replica, KeyQuery query, Consumer<KeyResult> done) {
            this.replica = replica;
            this.query = query;
            this.lookup = new KeyLookup(query);
            this.done = done;
            this.committedEnd = simulation.oracle().committed(replica.uid).end();
            this.recoveryEpoch = partition(replica).recoveryEpoch();
            this.began = view(replica);
        }

        void start() {
            if (steps++ < MAX_STEPS) {
                later(replica, this::step);
            }
        }

        private void step() {
            KeyLookup.Status status =
                    host(replica.broker).busy.contains(replica.uid) ? KeyLookup.Status.UNFINISHED : advance();
            if (status == KeyLookup.Status.DONE) {
                check(lookup.result());
                done.accept(lookup.result());
            } else if (!status.isFinal()) {
                start();
            }
        }

        private KeyLookup.Status advance() {
            KeyIndex index = index(replica);
            KeyedLog now = view(replica);
            var layout = List.of(
                    now.leaderEpoch(), now.logStart(), now.log().layout().cut());
            if (!wasAbsent && !layout.equals(scannedLayout)) {
                scannedLayout = layout;
                wasAbsent = scan(replica, query.key(), query.fromOffset(), now.highWatermark())
                        .isEmpty();
            }
            CompletableFuture<Void> load =
                    clock.chance(0.2) ? replica.broker.store().evict() : new CompletableFuture<>();
            try {
                KeyLookup.Status status = lookup.recall(index, () -> view(replica))
                        ? KeyLookup.Status.DONE
                        : lookup.advance(index, () -> view(replica));
                if (status == KeyLookup.Status.AWAITS_INDEX) {
                    index.catchUp(view(replica), clock.now());
                    status = lookup.advance(index, () -> view(replica));
                }
                return status;
            } catch (NotCached miss) {
                loaded = true;
                return KeyLookup.Status.UNFINISHED;
            } finally {
                load.complete(null);
            }
        }

        private void check(KeyResult result) {
            long end = result.nextOffset() < 0 ? result.end() : result.nextOffset();
            boolean erasable = query.key().equals(StandardCharsets.US_ASCII.encode(DELETED_KEY));
            long mark = erasable ? ErasureOracle.lastMark(replica, result.end()) : -1;
            List<KeyedRecord> all = scan(replica, query.key(), Math.max(mark, query.fromOffset()), end);
            List<KeyedRecord> expected =
                    query.kind() == KeyQuery.Kind.HISTORY ? all : all.subList(Math.max(0, all.size() - 1), all.size());
            Oracle.require(
                    result.records().equals(expected),
                    "K1",
                    () -> replica + " found " + offsets(result.records()) + " for " + query + ", not "
                            + offsets(expected));
            if (query.kind() == KeyQuery.Kind.INDEXED_VERSION) {
                // It may be outdated; K3 checks that the partition loop notices that.
                return;
            }
            Oracle.require(wasAbsent || !expected.isEmpty(), "K1", () -> replica + " has always had " + query);
            boolean recovered = partition(replica).recoveryEpoch() != recoveryEpoch
                    || simulation.oracle().recoveries().deposed(replica.uid, result.leaderEpoch());
            boolean early = began.acknowledgesEarly() && began.leaderEpoch() == result.leaderEpoch();
            long required = Math.max(committedEnd, early ? began.logEnd() : 0);
            Oracle.require(
                    recovered || result.end() >= required,
                    "K2",
                    () -> replica + " looked below " + result.end() + ", but must see all below " + required);
            see(expected.isEmpty() ? Event.ABSENT : Event.FOUND, true);
            see(Event.NEXT_PAGE, result.nextOffset() >= 0);
            see(Event.RESUMED_AFTER_LOAD, loaded);
        }
    }
}

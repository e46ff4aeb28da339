package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.FakePartitionAccess;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.ReplicaReport;
import io.thalweg.broker.runtime.link.CommittedApplier;
import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.broker.runtime.link.TableReader;
import io.thalweg.broker.runtime.link.TableWriter;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A coordinator partition whose log does what the test says: appends wait until they are committed or refused. */
final class ScriptedPartition extends FakePartitionAccess {
    private static final long EPOCH = 5;

    /** The stored rows, as a replica has them after its last write. */
    final TreeMap<byte[], byte[]> table = new TreeMap<>(Arrays::compareUnsigned);

    private final Deque<Waiting> log = new ArrayDeque<>();
    /** The committed batches from the log start on. */
    private final Deque<RecordBatch> kept = new ArrayDeque<>();

    final PartitionId id;
    private LeaseState lease = LeaseState.HELD;
    private long logEnd;
    private long logStart;
    private long keptBytes;
    private long committedBytes;
    private boolean nearlyFull;
    private boolean noReserve;
    private boolean fillsUnnoticed;
    long freeBytes;
    private int handOffRequests;
    private Consumer<RecordBatch> onAppended = batch -> {};
    private Consumer<RecordBatch> onCommitted = batch -> {};
    private @Nullable CommittedApplier applier;

    /** An append without outcome, and whether its listener was told of a failure meanwhile. */
    private record Waiting(RecordBatch batch, @Nullable RecordBatch predecessor, AppendListener listener) {}

    ScriptedPartition(PartitionId id) {
        this.id = id;
    }

    void appliedBy(CommittedApplier partition) {
        applier = partition;
    }

    void leased(boolean held) {
        lease(held ? LeaseState.HELD : LeaseState.NONE);
    }

    void lease(LeaseState state) {
        lease = state;
    }

    /** A nearly full disk refuses appends at once, unless they may use the reserve. */
    void nearlyFull(boolean full) {
        nearlyFull = full;
    }

    /** Applies the thresholds of a real disk. */
    void leaveFree(long mebibytes) {
        freeBytes = mebibytes << 20;
        nearlyFull = mebibytes < 256;
        noReserve = mebibytes < 128;
    }

    /** The disk fills up after it was checked, and refuses one append. */
    void refuseNextAppend() {
        fillsUnnoticed = true;
    }

    /** How often the leader has looked for a replica with disk space. */
    int handOffRequests() {
        return handOffRequests;
    }

    long logStart() {
        return logStart;
    }

    long keptBytes() {
        return keptBytes;
    }

    /** The bytes of all batches that were ever committed. */
    long committedBytes() {
        return committedBytes;
    }

    /** The table of a replica that has nothing but the committed batches from the log start on. */
    NavigableMap<byte[], byte[]> tableOfNewReplica() {
        var replica = new ScriptedPartition(id);
        var rows = DirectRequests.open(replica, () -> 0, () -> 0, () -> {});
        kept.forEach(batch -> rows.apply(batch, replica.writer()));
        return replica.table;
    }

    /** The leader is lost with its uncommitted appends. Nobody hears of them. */
    void loseUncommitted() {
        log.clear();
    }

    /** The first record of a new leader is committed. */
    void commitEpochStart() {
        RecordBatch batch = ControlRecords.epochStart(new BatchSeed(1, 1, 0), new ControlRecords.EpochStart(1, 1), 0);
        batch.stamp(logEnd, EPOCH, 0);
        logEnd = batch.nextOffset();
        apply(new Waiting(batch, null, new Deaf()));
    }

    /** Reports each batch when it is appended, and again when it is committed. */
    void observe(Consumer<RecordBatch> appended, Consumer<RecordBatch> committed) {
        onAppended = appended;
        onCommitted = committed;
    }

    int waiting() {
        return log.size();
    }

    /** The oldest append is committed: applied, then answered. */
    void commit() {
        Waiting oldest = log.remove();
        apply(oldest);
        oldest.listener.appended(new Appended(oldest.batch.baseOffset(), EPOCH, 0, false));
    }

    void commitAll() {
        while (!log.isEmpty()) {
            commit();
        }
    }

    /** The oldest append is committed, but its listener never hears that. */
    void commitUnheard() {
        apply(log.remove());
    }

    /** The oldest append is refused and leaves no trace, and so is one that had to follow it. */
    void refuse(Rejection rejection) {
        Waiting oldest = log.remove();
        boolean nextMustFollow = !log.isEmpty() && oldest.batch.equals(log.element().predecessor);
        oldest.listener.refused(new Refusal.ByReplica(rejection));
        if (nextMustFollow) {
            refuse(new Rejection.LogEndMismatch(-1, logEnd));
        }
    }

    /** The newest append is answered with an outcome that may still come; it stays in the log. */
    void doubtNewest() {
        Waiting newest = log.removeLast();
        log.add(new Waiting(newest.batch, newest.predecessor, new Deaf()));
        newest.listener.refused(new Refusal.ByReplica(new Rejection.TimedOut()));
    }

    private void apply(Waiting append) {
        onCommitted.accept(append.batch);
        kept.add(append.batch);
        keptBytes += append.batch.length();
        committedBytes += append.batch.length();
        CommittedApplier partition = applier;
        if (partition != null) {
            partition.apply(append.batch, writer());
        }
    }

    private TableWriter writer() {
        return new TableWriter() {
            @Override
            public void put(byte number, byte[] key, byte[] value) {
                table.put(key, value);
            }

            @Override
            public void remove(byte number, byte[] key) {
                table.remove(key);
            }
        };
    }

    TableReader reader() {
        return new TableReader() {
            @Override
            public byte @Nullable [] value(byte number, byte[] key) {
                return table.get(key);
            }

            @Override
            public void scan(byte number, byte[] keyPrefix, io.thalweg.broker.log.LogStore.RowVisitor visitor) {
                table.forEach(visitor::visit);
            }
        };
    }

    @Override
    public void append(AppendRequest request, AppendListener listener) {
        assertThat(request.batch().length()).as("what followers take").isLessThan(16 << 20);
        if (fillsUnnoticed || (request.mayUseReserve() ? noReserve : nearlyFull)) {
            fillsUnnoticed = false;
            handOffRequests++;
            listener.refused(new Refusal.DiskFull(0));
            return;
        }
        request.batch().stamp(logEnd, EPOCH, 0);
        logEnd = request.batch().nextOffset();
        onAppended.accept(request.batch());
        log.add(new Waiting(request.batch(), request.predecessor(), listener));
    }

    @Override
    public void handOffFromFullDisk(PartitionId partition) {
        handOffRequests++;
    }

    @Override
    public DiskSpace disk() {
        return new DiskSpace() {
            @Override
            public boolean nearlyFull() {
                return nearlyFull;
            }

            @Override
            public boolean tooFullToFollow() {
                return noReserve;
            }

            @Override
            public long freeBytes() {
                return freeBytes;
            }
        };
    }

    @Override
    public OptionalLong sizeBytes(PartitionId partition) {
        return OptionalLong.of(keptBytes);
    }

    @Override
    public void startLog(PartitionId partition, long offset) {
        while (!kept.isEmpty() && kept.element().baseOffset() < offset) {
            RecordBatch dropped = kept.remove();
            assertThat(dropped.nextOffset()).as("a log starts between batches").isLessThanOrEqualTo(offset);
            keptBytes -= dropped.length();
        }
        logStart = Math.max(logStart, offset);
    }

    @Override
    public @Nullable ReplicaReport replica(PartitionUid partition) {
        return null;
    }

    @Override
    public LeaseState lease() {
        return lease;
    }

    @Override
    public Outcome<PartitionPositions> positions(PartitionId partition) {
        return new Outcome.Found<>(new PartitionPositions(
                id, true, EPOCH, logStart, logEnd, logEnd, logEnd, true, lease == LeaseState.HELD));
    }

    private static final class Deaf implements AppendListener {
        @Override
        public void appended(Appended outcome) {}

        @Override
        public void refused(Refusal refusal) {}
    }
}

package io.thalweg.cli.mirror;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A cluster whose transactions interleave. Each commit, of a transaction or of a plain record, gets the next number,
 * and the offset of one group is the last of these numbers. The append time identifies a batch.
 */
final class SimulatedSource extends SimulatedLogs {
    /** Compacted, and written only by transactions. */
    static final LogName TABLE = name("table", 0);

    static final LogName DEBITS = name("debits", 0);
    static final List<LogName> LOGS = List.of(DEBITS, name("credits", 0), TABLE);

    /** Has no transactions, and exists only if a test adds it to {@link #present}. */
    static final LogName SCRATCH = name("scratch", 0);

    /** A group of {@link #DEBITS} that is reset and deleted, if a test has started it. */
    static final String READER = "reader";

    private static final long NEVER = Long.MAX_VALUE;

    /** A transaction, or a plain write. */
    static final class Change {
        final List<Write> writes = new ArrayList<>();
        long commit = NEVER;
        boolean plain;
    }

    record Write(int id, LogName log, long offset, int key, Change change) {}

    final Set<LogName> present = new LinkedHashSet<>(LOGS);
    final Set<LogName> offline = new HashSet<>();
    boolean reading;

    /** The offset of {@link #READER}; -1 while the group does not exist. */
    long readerOffset = -1;

    private final List<Write> writes = new ArrayList<>();
    private final List<Change> open = new ArrayList<>();
    private final Random random;
    private long commits;
    private long compactedEnd;

    SimulatedSource(Random random, Runnable trouble) {
        super(trouble);
        this.random = random;
    }

    long commits() {
        return commits;
    }

    Write writeOf(StoredBatch batch) {
        return writes.get((int) batch.appendTime() - 1);
    }

    /** The writes to a log that the first commits contain, in the order of their offsets. */
    List<Write> committed(LogName log, long count) {
        return writes.stream()
                .filter(write -> write.change().commit <= count && write.log().equals(log))
                .toList();
    }

    void work() {
        if (reading) {
            int event = random.nextInt(40);
            long end = stableEnd(DEBITS);
            readerOffset = event == 0 ? -1 : event == 1 ? readerOffset / 2 : Math.min(end, readerOffset + 2);
        }
        if (present.contains(SCRATCH) && !offline.contains(SCRATCH) && random.nextInt(10) == 0) {
            writeScratch();
        }
        int dice = random.nextInt(100);
        if (dice < 3) {
            clean();
        } else if (dice < 15) {
            var change = new Change();
            change.plain = true;
            change.commit = ++commits;
            write(change, LOGS.get(random.nextInt(2)));
        } else if (dice < 45 && !open.isEmpty()) {
            end(open.remove(random.nextInt(open.size())), dice >= 20);
        } else {
            if (open.size() < 3) {
                open.add(new Change());
            }
            write(open.get(random.nextInt(open.size())), LOGS.get(random.nextInt(LOGS.size())));
        }
    }

    void writeScratch() {
        var change = new Change();
        change.plain = true;
        write(change, SCRATCH);
    }

    /** Loses the end of a log, as a broker does whose disk is restored from a snapshot. */
    void rollBack(LogName log, long offset) {
        Partition partition = partition(log);
        partition.batches.tailMap(offset, false).clear();
        partition.end = partition.batches.isEmpty() ? 0 : partition.batches.lastKey();
    }

    private void requireAvailable(LogName log) {
        if (!present.contains(log)) {
            throw ThalwegException.of(ErrorReason.TOPIC_NOT_FOUND, "no such topic");
        }
        if (offline.contains(log)) {
            throw RetryNotes.Side.SOURCE.failure(ErrorReason.TIMED_OUT, "no leader");
        }
    }

    @Override
    public ListedOffset ends(LogName log) {
        requireAvailable(log);
        return super.ends(log);
    }

    void endTransactions() {
        open.forEach(change -> end(change, true));
        open.clear();
    }

    private void write(Change change, LogName log) {
        var write = new Write(writes.size() + 1, log, partition(log).end, random.nextInt(4), change);
        writes.add(write);
        change.writes.add(write);
        partition(log).add(1 + random.nextInt(2), write.id(), false, -1, ByteBuffer.allocate(1));
    }

    private void end(Change change, boolean commit) {
        change.commit = commit ? ++commits : NEVER;
        for (Write write : commit ? List.<Write>of() : change.writes) {
            var batches = partition(write.log()).batches;
            long next = requireNonNull(batches.higherKey(write.offset()));
            batches.put(
                    next,
                    new StoredBatch(
                            write.offset(), next, next - write.offset(), 1, 0, true, -1, ByteBuffer.allocate(1)));
        }
        change.writes.stream()
                .map(Write::log)
                .distinct()
                .forEach(log -> partition(log).add(1, 0, true, -1, ByteBuffer.allocate(1)));
    }

    private void clean() {
        compactedEnd = stableEnd(TABLE);
        Set<Integer> keys = new HashSet<>();
        Partition table = partition(TABLE);
        table.batches
                .headMap(compactedEnd, true)
                .descendingMap()
                .values()
                .removeIf(batch -> !batch.control() && !keys.add(writeOf(batch).key()));
        table.fill(table.end + 2);
    }

    @Override
    long stableEnd(LogName log) {
        long stable = partition(log).end;
        for (Change change : open) {
            for (Write write : change.writes) {
                stable = write.log().equals(log) ? Math.min(stable, write.offset()) : stable;
            }
        }
        return stable;
    }

    @Override
    public SourceRead readSource(LogName log, long offset, long epochBefore, int maxBytes) {
        return call(() -> {
            requireAvailable(log);
            long cleaned = log.equals(TABLE) && offset < compactedEnd ? compactedEnd : 0;
            return new SourceRead(
                    batchesFrom(log, offset).stream()
                            .map(batch -> batch.control()
                                            || batch.offset() < cleaned
                                            || writeOf(batch).change().plain
                                    ? SourceBatch.plain(batch)
                                    : new SourceBatch(batch, 1, writeOf(batch).change().commit))
                            .toList(),
                    cleaned);
        });
    }

    /** The ends are read after the barrier, while the producers continue. */
    Cut cut(Cut request, List<LogName> wanted) {
        long barrier = commits;
        Map<String, Map<TopicPartition, CommittedOffset>> groups = new HashMap<>();
        if (present.contains(TABLE)) {
            groups.put("bank", Map.of(TABLE.partition(), CommittedOffset.of(barrier)));
        }
        if (present.contains(DEBITS) && readerOffset >= 0) {
            groups.put(READER, Map.of(DEBITS.partition(), CommittedOffset.of(readerOffset)));
        }
        Map<LogName, Long> stable = wanted.stream().collect(Collectors.toMap(log -> log, this::stableEnd));
        Map<LogName, ClusterCut.Log> logs = new HashMap<>();
        Map<String, UUID> topics = new HashMap<>();
        wanted.forEach(log -> topics.put(log.partition().topic(), log.topicId()));
        wanted.stream()
                .filter(log -> !offline.contains(log))
                .forEach(log -> logs.put(
                        log,
                        new ClusterCut.Log(
                                partition(log).start,
                                requireNonNull(stable.get(log)),
                                super.ends(log).logEnd(),
                                1)));
        return request.with(
                new ReaderPositions(groups, Map.of(), GroupSettings.NONE),
                new ClusterCut(0, topics, logs, Map.of(1L, barrier + 1), groups, Set.of(SCRATCH.topicId())));
    }

    /** Returns -1 for positions in other topics. */
    static long commitsOf(ReaderPositions positions) {
        return offsetOf(positions, "bank");
    }

    static long offsetOf(ReaderPositions positions, String group) {
        return positions.groups().getOrDefault(group, Map.of()).values().stream()
                .mapToLong(CommittedOffset::offset)
                .findAny()
                .orElse(-1);
    }
}

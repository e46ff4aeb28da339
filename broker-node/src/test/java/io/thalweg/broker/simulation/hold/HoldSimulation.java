package io.thalweg.broker.simulation.hold;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.rpc.statistics.BrokerReports;
import io.thalweg.broker.rpc.statistics.ReaderCensus;
import io.thalweg.broker.rpc.statistics.ReaderFloors;
import io.thalweg.broker.rpc.statistics.RetentionReports;
import io.thalweg.broker.runtime.group.ShardReaders;
import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.broker.runtime.retention.ExpiringLog;
import io.thalweg.broker.runtime.retention.ReaderHolds;
import io.thalweg.broker.runtime.retention.ReaderReport;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.broker.simulation.coordinator.Seeds;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.broker.simulation.coordinator.Workload;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ReportReadersRequest;
import io.thalweg.proto.v1.ReportReadersResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Groups read more slowly than a topic's inherited retention deletes, and one is abandoned. Coordinators fail over, go
 * silent, or lack the call, and in some runs other files fill the disk.
 *
 * <ul>
 *   <li>R1: a record that a group in use has not read is deleted only if the expired records exceed the disk's budget.
 *   <li>R2: such a loss is counted, and nothing else is.
 *   <li>R3: after each pass, the expired records fit the budget, so a full disk has none.
 *   <li>L11: once the groups have caught up or are abandoned, all expired records are deleted.
 * </ul>
 */
final class HoldSimulation implements Workload {
    private static final long RETENTION_MILLIS = 2_000;
    private static final long HOLD_MILLIS = 10_000;
    private static final long FAULTY_MILLIS = 30_000;
    private static final long PASS_MILLIS = 500;
    private static final long RESERVE_BYTES = 2 * DiskSpace.APPEND_RESERVE_BYTES;
    private static final TopicId ORDERS = new TopicId(new UUID(2, 1));

    enum Situation {
        HELD,
        HELD_WITHOUT_COORDINATOR,
        YIELDED_IN_PART,
        YIELDED_TO_FULL_DISK,
        ABANDONED_UNDER_FAULTS
    }

    private static final class Reader {
        private final GroupId name;
        private long position;

        /** The confirmed offset, and when the last confirmed commit was sent. */
        private long committed = -1;

        private long usedMillis;

        Reader(String name) {
            this.name = new GroupId(name);
        }
    }

    private final SimCluster cluster;
    private final SimClock clock;
    private final ReaderHolds holds = new ReaderHolds();
    private final List<Reader> readers = List.of(new Reader("abandoned"), new Reader("billing"), new Reader("audit"));
    private final ExpiringLog log;
    private final TopicConfig config;
    private final long batchBytes;
    private long roomBytes = Integer.MAX_VALUE;
    private long spareBytes;
    private long silentUntilMillis;
    private long oldReleaseUntilMillis;
    private boolean yielded;
    private boolean lossIsKnown;

    private HoldSimulation(SimCluster cluster) {
        this.cluster = cluster;
        clock = cluster.clock;
        cluster.retentionHold = Duration.ofMillis(HOLD_MILLIS);
        String retention = Long.toString(RETENTION_MILLIS);
        cluster.topics.apply(SimTopics.creation(
                ORDERS, "orders", 1, Map.of("retention.ms", retention, "default.retention.ms", retention)));
        config = requireNonNull(cluster.topics.image().topic(ORDERS)).config();
        log = new ExpiringLog(
                new MemoryLogStore(), requireNonNull(cluster.topics.image().partition(new PartitionId(ORDERS, 0))));
        log.append(3, cluster.wallMillis());
        batchBytes = log.log().bytesFrom(0);
        holds.connect(
                new ReaderCensus(cluster.topics::image, _ -> new RetentionReports(this::report, this::freeBytes)),
                true);
    }

    static Seeds seeds() {
        return new Seeds(
                "thalweg.hold", cluster -> cluster.run(2, FAULTY_MILLIS, List.of(new HoldSimulation(cluster))));
    }

    @Override
    public void start() {
        readers.forEach(this::read);
        produce();
        pass();
        cluster.schedule(0.6, 2, () -> silentUntilMillis = clock.now() + clock.between(0, 8_000));
        cluster.schedule(0.3, 1, () -> oldReleaseUntilMillis = clock.now() + clock.between(0, 8_000));
        cluster.schedule(0.5, 3, () -> roomBytes = clock.between(0, 60) * batchBytes);
    }

    private void produce() {
        if (cluster.isFaulty()) {
            log.append(3, cluster.wallMillis());
            clock.in(clock.between(50, 350), this::produce);
        }
    }

    private void read(Reader reader) {
        if (reader.equals(readers.getFirst()) && reader.committed >= 0) {
            return;
        }
        long step = cluster.isFaulty() ? clock.between(0, 40) : log.end();
        long offset = Math.min(log.end(), Math.max(log.start, reader.position) + step);
        long sentMillis = clock.now();
        reader.position = offset;
        CoordinatorProcess process =
                cluster.shards.get(reader.name.coordinatorPartition(2)).route();
        Consumer<Boolean> confirmed = _ -> {
            reader.committed = Math.max(reader.committed, offset);
            reader.usedMillis = Math.max(reader.usedMillis, sentMillis);
        };
        process.groups.commit(
                reader.name,
                null,
                0,
                0,
                Map.of(log.partition.id(), new CommittedOffset(offset, -1, "")),
                process.listener("commit", confirmed, _ -> {}));
        clock.in(clock.between(500, HOLD_MILLIS / 2), () -> read(reader));
    }

    private CompletableFuture<ReportReadersResponse> report(ReportReadersRequest request) {
        if (clock.now() < oldReleaseUntilMillis) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("UNIMPLEMENTED"));
        }
        Map<Integer, CompletableFuture<Optional<ShardReaders>>> shards = new TreeMap<>();
        cluster.shards.stream()
                .skip(clock.now() < silentUntilMillis ? 1 : 0)
                .forEach(shard -> shards.putAll(shard.routeStale().groups.readers()));
        var response = ReaderFloors.report(shards, cluster.topics::image, request, Runnable::run);
        clock.in(BrokerReports.TIMEOUT_MILLIS, () -> response.completeExceptionally(new TimeoutException()));
        return response;
    }

    private long freeBytes() {
        spareBytes = Math.max(0, roomBytes - log.log().bytesFrom(0));
        return RESERVE_BYTES + spareBytes;
    }

    private void pass() {
        List<Reader> known =
                readers.stream().filter(reader -> reader.committed >= 0).toList();
        cluster.expect(
                "a pass",
                () -> false,
                holds.ask(List.of(log.led()), clock.now()),
                report -> {
                    holds.accept(report, clock.now());
                    expire(known, report);
                    clock.in(PASS_MILLIS, this::pass);
                },
                failure -> cluster.fail(new IllegalStateException(failure)));
    }

    private void expire(List<Reader> known, ReaderReport report) {
        if (lossIsKnown ? holds.lostRecords() == 0 : holds.lostRecords() > 0 && !yielded) {
            throw new Violation("R2", holds.lostRecords() + " records count as lost");
        }
        long before = log.start;
        long bytesBefore = log.log().bytesFrom(0);
        long expiredEnd = log.expire(holds, config, cluster.wallMillis());
        long unexpiredBytes = log.log().bytesFrom(expiredEnd);
        long heldBytes = log.log().bytesFrom(0) - unexpiredBytes;
        boolean overBudget = bytesBefore - unexpiredBytes > 2 * spareBytes;
        yielded |= overBudget;
        if (heldBytes >= 2 * spareBytes + batchBytes) {
            throw new Violation("R3", heldBytes + " bytes are held, and " + spareBytes + " are free");
        }
        for (Reader reader : known) {
            boolean loses = log.start > Math.max(before, reader.position);
            boolean inUse = clock.now() - reader.usedMillis < HOLD_MILLIS;
            if (loses && inUse && (!overBudget || heldBytes < 2 * spareBytes)) {
                throw new Violation(
                        "R1", reader.name + " at " + reader.position + " has lost the records below " + log.start);
            }
            lossIsKnown |= loses && inUse && !report.floors().isEmpty();
            cluster.reachIf(loses && inUse, heldBytes > 0 ? Situation.YIELDED_IN_PART : Situation.YIELDED_TO_FULL_DISK);
            cluster.reachIf(loses && !overBudget && cluster.isFaulty(), Situation.ABANDONED_UNDER_FAULTS);
        }
        cluster.reachIf(heldBytes > 0, report.floors().isEmpty() ? Situation.HELD_WITHOUT_COORDINATOR : Situation.HELD);
    }

    @Override
    public void finish() {
        cluster.await(
                "L11", () -> "the log still starts at " + log.start, 4 * HOLD_MILLIS, () -> log.start == log.end());
    }
}

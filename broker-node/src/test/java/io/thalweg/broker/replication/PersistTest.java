package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.SEED;
import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.producer.ProducerCache;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.ProducerAppend;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaAction.StorePositions;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the rows that a replica stores besides its batches, and the batches that a restart would have to read. */
final class PersistTest {
    private static final int CACHE_BYTES = 32 << 20;
    private static final int RECORD_BYTES = 100;

    private final ProducerCache cache = new ProducerCache(CACHE_BYTES);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStoreFewRowsForEachAppend(boolean leads) {
        Replica replica = new Replica(0, leads, cache);
        int appends = 6_000;

        for (int index = 0; index < appends; index++) {
            replica.tick(5L * index);
            replica.append(index % 100, index / 100, RECORD_BYTES);
            assertThat(replica.unstored).as("batches of 10 seconds").hasSizeLessThan(2_003);
        }

        assertThat(replica.positionRows).isBetween(3, 5);
        assertThat(replica.producerRows).isBetween(200, appends / 10);
    }

    @Test
    void shouldStoreEverythingOneSecondAfterTheLastAppend() {
        Replica replica = new Replica(0, true, cache);
        replica.tick(100);
        replica.appendRecords(10);

        replica.tick(1_099);
        assertThat(replica.unstored).isNotEmpty();
        replica.tick(1_100);

        assertThat(replica.unstored).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void shouldBoundWhatARestartReads(int partitions) {
        int cacheBytes = 4 << 20;
        ProducerCache shared = new ProducerCache(cacheBytes);
        List<Replica> replicas = IntStream.range(0, partitions)
                .mapToObj(partition -> new Replica(partition, partition % 2 == 0, shared))
                .toList();
        long maxBytes = 0;

        for (int round = 0; round < 16_000 / partitions; round++) {
            long bytes = 0;
            for (Replica replica : replicas) {
                replica.append(7, round, 500);
                bytes += replica.unstoredBytes;
            }
            maxBytes = Math.max(maxBytes, bytes);
        }

        long limitBytes = partitions == 1 ? 1 << 20 : cacheBytes;
        long uncommittedBytes = partitions * 600L;
        assertThat(maxBytes).isBetween(limitBytes / 2, limitBytes + uncommittedBytes);
    }

    @Test
    void shouldStoreChangedRowsBeforeTheyOutgrowTheCache() {
        Replica replica = new Replica(0, true, new ProducerCache(100 << 10));

        for (int producer = 1; producer <= 1_000; producer++) {
            replica.append(producer, 0, 1);
            assertThat(producer - replica.producerRows).isLessThanOrEqualTo(102);
        }

        assertThat(replica.positionRows).isLessThan(15);
    }

    @Test
    void shouldSpreadTheWritesOfBusyPartitions() {
        List<Replica> replicas = IntStream.range(0, 100)
                .mapToObj(partition -> new Replica(partition, true, cache))
                .toList();
        replicas.forEach(replica -> replica.appendRecords(2));

        for (int step = 1; step <= 40; step++) {
            int rows = 0;
            for (Replica replica : replicas) {
                int before = replica.positionRows;
                replica.tick(500L * step);
                replica.appendRecords(1);
                rows += replica.positionRows - before;
            }
            assertThat(rows).isBetween(3, 7);
        }
    }

    @Test
    void shouldStoreWithEachAppendInAnInternalTopic() {
        Replica replica = new Replica(0, false, cache);
        replica.fixture.internal();
        replica.take(replica.fixture.view(2, replica.epoch));

        replica.appendRecords(10);

        assertThat(replica.unstored).hasSize(1);
    }

    /** A restart truncates the log at a damaged batch above the stored high watermark, and no replica has the rest. */
    @Test
    void shouldStoreWithEachAppendOnceItIsTheOnlyHolder() {
        Replica replica = new Replica(0, true, cache);
        replica.appendRecords(10);
        replica.fixture.settings(1, true);
        replica.fixture.holders(1);
        replica.take(replica.fixture.view(1, replica.epoch));

        replica.appendRecords(10);

        assertThat(replica.unstored).hasSize(1);
    }

    @Test
    void shouldStoreACommittedControlBatchWithTheNextAppend() {
        Replica replica = new Replica(0, false, cache);
        replica.appendRecords(10);

        replica.append(ControlRecords.producerExpiry(SEED, new ControlRecords.ProducerExpiry(0), 0));
        replica.appendRecords(1);
        assertThat(replica.unstored).hasSize(1);
        replica.appendRecords(10);

        assertThat(replica.unstored).hasSize(11);
    }

    @Test
    void shouldStoreTheEpochOfTheWatermarkWithTheNextAppend() {
        Replica replica = new Replica(0, false, cache);
        replica.appendRecords(10);

        replica.follow(40);
        replica.appendRecords(1);

        assertThat(replica.stored).isEqualTo(new StorePositions(0, 10, 40));
    }

    @Test
    void shouldStoreTheWatermarkThatALeaderWantedToTruncate() {
        Replica replica = new Replica(0, false, cache);
        replica.appendRecords(10);
        replica.fixture.view(3, 40);
        replica.fixture.replica.onLeaderConnected(stream(3));

        List<ReplicaAction> actions = replica.fixture.replica.onLeaderMessage(
                stream(3),
                new LeaderMessage.Diverged(new LeaderEpoch(40), List.of(new EpochOffset(30, 0, 0)), 5, 0, 5, 6));

        assertThat(only(ReplicaAction.StopReplica.class, actions)).hasSize(1);
        assertThat(only(StorePositions.class, actions)).containsExactly(new StorePositions(0, 9, 30));
    }

    /** The leader of two holders, or a follower that learns of each commit with the next batch. */
    private static final class Replica {
        private final ReplicaFixture fixture;
        private final boolean leads;
        /** The batches above the stored high watermark. */
        private final Deque<RecordBatch> unstored = new ArrayDeque<>();

        private StorePositions stored = new StorePositions(0, 0, 0);
        private long unstoredBytes;
        private long epoch = 30;
        private long sequence;
        private int positionRows;
        private int producerRows;

        Replica(int partition, boolean leads, ProducerCache cache) {
            this.fixture = new ReplicaFixture(ReplicationSettings.DEFAULTS, new BatchSeed(1, 2, partition), cache);
            this.leads = leads;
            if (leads) {
                fixture.replica.allowDenseOffsets(true);
                fixture.holders(1, 2);
                take(fixture.view(1, epoch));
                hear(new FollowerMessage.Follow(new LeaderEpoch(epoch), 0, 0, 0, 0, 0, 0, 0, 1));
                acknowledge();
            } else {
                follow(epoch);
            }
        }

        void follow(long nextEpoch) {
            epoch = nextEpoch;
            take(fixture.view(2, epoch));
            take(fixture.replica.onLeaderConnected(stream(2)));
            hear(new LeaderMessage.Matched(new LeaderEpoch(epoch), logEnd(), 0, logEnd()));
        }

        void appendRecords(int count) {
            for (int index = 0; index < count; index++) {
                append(7, sequence++, RECORD_BYTES);
            }
        }

        void append(long producerId, long baseSequence, int bytes) {
            append(new BatchBuilder(SEED)
                    .producer(producerId, 0, baseSequence)
                    .add(new byte[0], new byte[bytes], 0)
                    .build());
        }

        void append(RecordBatch batch) {
            long offset = logEnd();
            if (leads) {
                take(fixture.replica.onAppend(
                        new ProducerAppend(offset, batch, Acks.ALL, ProducerAppend.ANY_LOG_END, Long.MAX_VALUE)));
                take(fixture.replica.onBatchesRead(
                        stream(2), new LeaderEpoch(epoch), offset, List.of(unstored.getLast())));
                acknowledge();
            } else {
                batch.stamp(offset, epoch, 1_000_000);
                hear(new LeaderMessage.Data(new LeaderEpoch(epoch), 0, offset, List.of(batch)));
            }
            assertThat(logEnd()).isEqualTo(offset + 1);
        }

        void tick(long millis) {
            fixture.time(millis);
            take(fixture.replica.onTick());
        }

        private long logEnd() {
            return fixture.replica.positions().logEnd();
        }

        private void acknowledge() {
            hear(new FollowerMessage.Ack(
                    new LeaderEpoch(epoch), logEnd(), logEnd(), FollowerMessage.Ack.NO_CHAIN, true));
        }

        private void hear(FollowerMessage message) {
            take(fixture.replica.onFollowerMessage(stream(2), message));
        }

        private void hear(LeaderMessage message) {
            take(fixture.replica.onLeaderMessage(stream(2), message));
        }

        void take(List<ReplicaAction> returned) {
            List<ReplicaAction> actions = new ArrayList<>(returned);
            actions.addAll(fixture.store());
            for (ReplicaAction action : actions) {
                if (action instanceof ReplicaAction.Append append) {
                    unstored.add(append.batch());
                    unstoredBytes += append.batch().length();
                } else if (action instanceof StorePositions positions) {
                    stored = positions;
                    positionRows++;
                } else if (action instanceof ReplicaAction.StoreProducer) {
                    producerRows++;
                }
            }
            while (!unstored.isEmpty() && unstored.getFirst().baseOffset() < stored.highWatermark()) {
                unstoredBytes -= unstored.removeFirst().length();
            }
        }
    }
}

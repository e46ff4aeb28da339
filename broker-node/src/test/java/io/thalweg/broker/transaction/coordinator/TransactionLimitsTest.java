package io.thalweg.broker.transaction.coordinator;

import static io.thalweg.broker.transaction.TransactionError.FENCED;
import static io.thalweg.broker.transaction.TransactionError.LIMIT_REACHED;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.KAFKA_V1;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.NATIVE;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.A;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.B;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.ID;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.TIMEOUT_MILLIS;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.error;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.ReleaseOnly;
import io.thalweg.metadata.model.PartitionId;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TransactionLimitsTest {
    private static final int MAX_IDS = TransactionLimits.DEFAULT.maxIds();

    private final ScriptedShard coordinator = new ScriptedShard();

    @Test
    void shouldLimitThePartitionsOfATransactionAndTheMarkersInFlight() {
        TransactionRef ref = coordinator.init();
        PartitionId[] all =
                IntStream.range(0, 10_000).mapToObj(ScriptedShard::partition).toArray(PartitionId[]::new);
        assertThat(coordinator.addPartitions(ref, all).result()).isTrue();

        Response<Boolean> excess = coordinator.addPartitions(ref, partition(10_000));

        assertThat(excess.error()).isEqualTo(LIMIT_REACHED);
        assertThat(excess.message()).contains("at most 10000 partitions");
        assertThat(coordinator.addPartitions(ref, A).result()).isTrue();
        coordinator.end(KAFKA_V1, ref, true);
        for (int round = 0; round < all.length / MarkerDelivery.MAX_IN_FLIGHT; round++) {
            assertThat(coordinator.host.storeMarkers()).hasSize(MarkerDelivery.MAX_IN_FLIGHT);
        }
        coordinator.pass(1);
        assertThat(coordinator.host.table).hasSize(1);
    }

    @Test
    void shouldLimitUnfinishedTransactionsAndTheirParticipants() {
        var limited = new ScriptedShard(new TransactionLimits(TIMEOUT_MILLIS, 100, 10, 2, 3, 10));
        TransactionRef one = limited.init();
        TransactionRef two = limited.init(id(2), null).result();
        TransactionRef three = limited.init(id(3), null).result();
        limited.write(one, A);
        limited.write(two, A);

        assertThat(error(limited.write(three, A))).isEqualTo(LIMIT_REACHED);
        assertThat(error(limited.write(two, B))).isNull();
        assertThat(error(limited.write(one, B))).isEqualTo(LIMIT_REACHED);
        limited.end(NATIVE, one, false);
        assertThat(error(limited.write(three, A))).isEqualTo(LIMIT_REACHED);
        limited.host.storeMarkers();
        assertThat(error(limited.write(three, A))).isNull();
    }

    @Test
    void shouldNeverEvictAnIdWithAnUnfinishedTransaction() {
        var limited = new ScriptedShard(new TransactionLimits(TIMEOUT_MILLIS, 100, 10, 10, 10, 1));
        TransactionRef ref = limited.init();
        limited.write(ref, A);

        assertThat(limited.init(id(2), null).error()).isEqualTo(LIMIT_REACHED);
        limited.end(NATIVE, ref, true);
        assertThat(limited.init(id(2), null).error()).isEqualTo(LIMIT_REACHED);
        assertThat(limited.init(id(2), null).result().producerEpoch()).isZero();
        assertThat(limited.host.table).hasSize(1);
    }

    /** Flink uses a new id for each checkpoint and subtask. */
    @Test
    void shouldStayBoundedUnderManyIdsAndKeepALongLivedOne() {
        useIds(20_000);
    }

    @Test
    @ReleaseOnly("a million inits; the test above has ten times the limit")
    void shouldStayBoundedUnderAMillionIds() {
        useIds(1_000_000);
    }

    private void useIds(int ids) {
        TransactionRef longLived = coordinator.transact(ID, coordinator.transact(ID, coordinator.init()));

        int maxRows = 0;
        for (int count = 0; count < ids; count++) {
            TransactionRef ref = coordinator.init(id(count), null).result();
            if (count % 100 == 0) {
                coordinator.transact(id(count), ref);
            }
            maxRows = Math.max(maxRows, coordinator.host.table.size());
        }
        assertThat(coordinator.shard().figures().ids()).isEqualTo(MAX_IDS);
        coordinator.failOver();

        assertThat(maxRows).isLessThanOrEqualTo(MAX_IDS + 2);
        assertThat(coordinator.describe().current()).isEqualTo(longLived);
        assertThat(coordinator.shard().describe(id(ids + 1 - MAX_IDS))).isNotNull();
    }

    @Test
    void shouldKeepNewIdsAmongManyOldOnes() {
        for (int count = 0; count < MAX_IDS; count++) {
            TransactionRef ref = coordinator.init(id(count), null).result();
            coordinator.transact(id(count), coordinator.transact(id(count), ref));
        }
        TransactionRef fresh = coordinator.init();

        coordinator.init(id(-1), null);

        assertThat(error(coordinator.write(fresh, A))).isNull();
    }

    @Test
    void shouldHoldOnlyAWeekOfIdsDuringAMonth() {
        TransactionRef ref = coordinator.init();
        int hours = 31 * 24;

        for (int hour = 0; hour < hours; hour++) {
            ref = coordinator.transact(ID, ref);
            coordinator.write(coordinator.init(id(hour), null).result(), B);
            coordinator.pass(3_600_000);
            coordinator.host.storeMarkers();
            if (hour % 24 == 0) {
                coordinator.failOver();
                coordinator.host.storeMarkers();
            }
            assertThat(coordinator.host.table.size()).isLessThanOrEqualTo(7 * 24 + 6);
        }
        assertThat(coordinator.shard().figures().ids()).isEqualTo(7 * 24 + 1);
        coordinator.pass(TransactionLimits.IDLE_MILLIS);

        assertThat(coordinator.host.table).isEmpty();
        assertThat(coordinator.shard().figures()).isEqualTo(ShardFigures.NONE);
    }

    @ParameterizedTest
    @CsvSource({"0, 8", "-8, 0"})
    void shouldKeepTheOutcomeAndTheFenceOfAnIdWhenTheClockJumps(int daysAheadAtUse, int daysAheadLater) {
        coordinator.host.doubtedMillis = Duration.ofDays(daysAheadAtUse).toMillis();
        TransactionRef zombie = coordinator.init();
        TransactionRef live = coordinator.init();
        TransactionRef next = coordinator.transact(ID, live);

        coordinator.host.doubtedMillis = Duration.ofDays(daysAheadLater).toMillis();
        coordinator.pass(1);

        assertThat(coordinator.end(NATIVE, live, true).result()).isEqualTo(next);
        assertThat(coordinator.init(ID, zombie).error()).isEqualTo(FENCED);
        assertThat(error(coordinator.write(next, A))).isNull();
    }

    private static TransactionalId id(int number) {
        return TransactionalId.named("sink-" + number);
    }
}

package io.thalweg.broker.runtime;

import static io.thalweg.broker.runtime.testing.Appends.append;
import static io.thalweg.broker.runtime.testing.Appends.awaitPositions;
import static io.thalweg.broker.runtime.testing.Appends.committed;
import static io.thalweg.broker.runtime.testing.Appends.positions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.testing.Appends;
import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.runtime.testing.LocalBroker;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three data planes whose disks fill up. */
@Slow
final class FullDiskRuntimeTest {
    private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(7, 7)), 0);
    /** Less than the time after which a silent follower is left out. */
    private static final long SOON_SECONDS = 8;
    /** After this time, leadership goes back to the preferred replica if it may. */
    private static final Duration STABLE = Duration.ofSeconds(5);

    private final DirectMetadata metadata = new DirectMetadata(new UUID(1, 2));
    private final Map<Integer, LogStore> stores = new HashMap<>();
    private final Map<Integer, LocalBroker> brokers = new HashMap<>();

    @BeforeEach
    void start() {
        for (int id = 1; id <= 3; id++) {
            stores.put(id, new MemoryLogStore());
            brokers.put(id, LocalBroker.start(id, Objects.requireNonNull(stores.get(id)), BrokerEpoch.NONE, metadata));
        }
        metadata.apply(new Command.CreateTopic(
                PARTITION.topic(),
                "orders",
                false,
                Map.of("min.insync.replicas", "2"),
                List.of(List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3)))));
        awaitInSync(3);
        awaitPositions(broker(1).access(), PARTITION, now -> now.epochCommitted());
        acknowledged(1, "first");
    }

    @AfterEach
    void stop() {
        brokers.values().forEach(LocalBroker::close);
        brokers.values().forEach(broker -> assertThat(broker.fatal()).isNull());
    }

    @Test
    void shouldGoOnWithoutAFollowerWhoseDiskIsFullAndTakeItBack() {
        broker(3).disk().allow(false, false);

        acknowledged(1, "second");
        awaitInSync(2);
        long without = positions(broker(3).access(), PARTITION).logEnd();
        acknowledged(1, "third");
        assertThat(positions(broker(3).access(), PARTITION).logEnd()).isEqualTo(without);

        broker(3).disk().allow(true, true);
        awaitInSync(3);
        await().untilAsserted(() -> assertThat(
                        positions(broker(3).access(), PARTITION).logEnd())
                .isEqualTo(positions(broker(1).access(), PARTITION).logEnd()));
    }

    @Test
    void shouldRefuseOnTheLeaderWhoseDiskIsFullAndLeadElsewhere() {
        broker(1).disk().allow(false, true);

        assertThat(refusal(append(broker(1).access(), PARTITION, Acks.ALL, "second")))
                .isEqualTo(new Refusal.DiskFull(5));

        await().until(() -> {
            append(broker(1).access(), PARTITION, Acks.ALL, "no");
            return !Objects.equals(partition().leader(), new BrokerId(1));
        });
        int leader = Objects.requireNonNull(partition().leader()).value();
        awaitPositions(broker(leader).access(), PARTITION, now -> now.epochCommitted());
        acknowledged(leader, "third");
        assertThat(committed(broker(leader).access(), PARTITION, 0)).hasSize(2);
        assertThat(refusal(append(broker(1).access(), PARTITION, Acks.ALL, "fourth")))
                .isInstanceOfSatisfying(
                        Refusal.ByReplica.class,
                        refused -> assertThat(refused.rejection()).isInstanceOf(Rejection.NotLeader.class));
    }

    @Test
    void shouldReplicateIntoTheReserveWhenAllDisksAreNearlyFull() throws Exception {
        brokers.values().forEach(broker -> broker.disk().allow(false, true));
        var request = new AppendRequest(
                PARTITION, Appends.batch(PARTITION, "member"), Acks.ALL, OptionalLong.empty(), 10_000, null, true);

        Appends.outcome(listener -> broker(1).access().append(request, listener))
                .get(SOON_SECONDS, TimeUnit.SECONDS);

        long end = positions(broker(1).access(), PARTITION).logEnd();
        brokers.values().forEach(broker -> awaitPositions(broker.access(), PARTITION, now -> now.logEnd() == end));
    }

    @Test
    void shouldLeadElsewhereOnRequestWithoutAnAppend() {
        broker(1).disk().allow(false, true);

        await().until(() -> {
            broker(1).access().handOffFromFullDisk(PARTITION);
            return !Objects.equals(partition().leader(), new BrokerId(1));
        });

        int leader = Objects.requireNonNull(partition().leader()).value();
        awaitPositions(broker(leader).access(), PARTITION, now -> now.epochCommitted());
        acknowledged(leader, "second");
    }

    @Test
    void shouldFindTheOneDiskWithRoomAndLeadThereForGood() {
        broker(1).disk().allow(false, true);
        broker(2).disk().allow(false, true);

        await().until(() -> {
            tryToAppend();
            return Objects.equals(partition().leader(), new BrokerId(3));
        });
        assertLasts(() -> Objects.equals(partition().leader(), new BrokerId(3)));
        acknowledged(3, "third");
    }

    @Test
    void shouldNotSendLeadershipRoundWhenAllDisksAreFull() {
        brokers.values().forEach(broker -> broker.disk().allow(false, true));
        long before = partition().leaderEpoch().value();

        // A leader may hand over to a broker of whose full disk it has not heard yet.
        assertLasts(() -> partition().leaderEpoch().value() - before <= 2);

        int leader = Objects.requireNonNull(partition().leader()).value();
        assertThat(refusal(append(broker(leader).access(), PARTITION, Acks.ALL, "no")))
                .isEqualTo(new Refusal.DiskFull(5));
        broker(leader).disk().allow(true, true);
        acknowledged(leader, "second");
    }

    /** Under appends, before and after the time at which leadership would go back. */
    private void assertLasts(BooleanSupplier condition) {
        for (Duration skipped : List.of(Duration.ZERO, STABLE)) {
            brokers.values().forEach(broker -> broker.skip(skipped));
            await().during(1_500, TimeUnit.MILLISECONDS)
                    .atMost(1, TimeUnit.MINUTES)
                    .until(() -> {
                        tryToAppend();
                        assertThat(condition.getAsBoolean())
                                .as("%s", partition())
                                .isTrue();
                        return true;
                    });
        }
    }

    private void tryToAppend() {
        BrokerId leader = partition().leader();
        if (leader != null) {
            append(broker(leader.value()).access(), PARTITION, Acks.ALL, "perhaps");
        }
    }

    @Test
    void shouldRefuseForSureWhileTooFewDisksHaveRoom() {
        broker(2).disk().allow(false, false);
        broker(3).disk().allow(false, false);

        // The leader takes appends until it has heard of both disks.
        List<CompletableFuture<Appended>> outcomes = new ArrayList<>();
        await().pollDelay(Duration.ZERO).until(() -> {
            outcomes.add(append(broker(1).access(), PARTITION, Acks.ALL, "perhaps"));
            return outcomes.stream().anyMatch(CompletableFuture::isDone);
        });
        assertThat(refusal(outcomes.get(outcomes.size() - 1)))
                .isInstanceOfSatisfying(
                        Refusal.ByReplica.class,
                        refused -> assertThat(refused.rejection()).isInstanceOf(Rejection.NotEnoughReplicas.class));
        outcomes.removeIf(CompletableFuture::isCompletedExceptionally);
        assertThat(outcomes).noneMatch(CompletableFuture::isDone);

        broker(2).disk().allow(true, true);
        outcomes.forEach(
                underWay -> underWay.orTimeout(SOON_SECONDS, TimeUnit.SECONDS).join());
        await().ignoreExceptions().untilAsserted(() -> acknowledged(1, "third"));
        assertThat(committed(broker(1).access(), PARTITION, 0)).hasSize(outcomes.size() + 2);
    }

    private void acknowledged(int leader, String value) {
        append(broker(leader).access(), PARTITION, Acks.ALL, value)
                .orTimeout(SOON_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private static Refusal refusal(CompletableFuture<Appended> outcome) {
        Throwable problem = outcome.handle((appended, thrown) -> thrown)
                .orTimeout(SOON_SECONDS, TimeUnit.SECONDS)
                .join();
        return ((Appends.RefusedException) Objects.requireNonNull(problem)).refusal();
    }

    private LocalBroker broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    private Partition partition() {
        return Objects.requireNonNull(metadata.image().partition(PARTITION));
    }

    private void awaitInSync(int count) {
        await().until(() -> metadata.image().inSync(partition()).size() == count);
        brokers.values().forEach(LocalBroker::awaitImage);
    }
}

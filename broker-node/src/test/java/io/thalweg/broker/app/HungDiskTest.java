package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.group.GroupListener;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.runtime.link.CommittedApplierFactory;
import io.thalweg.broker.runtime.testing.Appends;
import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.runtime.testing.LocalBroker;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Broker 1 leads both partitions, and is demoted while its loop is blocked in a write. */
final class HungDiskTest {
    private static final BrokerId SICK = new BrokerId(1);
    private static final PartitionId ORDERS = new PartitionId(new TopicId(new UUID(7, 7)), 0);
    private static final PartitionId GROUPS = new PartitionId(new TopicId(new UUID(7, 8)), 0);

    private final DirectMetadata metadata = new DirectMetadata(new UUID(1, 2));
    private final ImageView view = new ImageView(metadata.image());
    private final GroupCoordinators coordinators = new GroupCoordinators(view::image, () -> 0);
    private final List<LocalBroker> brokers = new ArrayList<>();
    private final Semaphore disk = new Semaphore(1);
    private final AtomicInteger disconnects = new AtomicInteger();
    private boolean starved;
    private final ClientEviction eviction =
            new ClientEviction(SICK, view, () -> sick().appliedImage(), () -> starved, disconnects::incrementAndGet);

    @BeforeEach
    void start() {
        metadata.connect(9, view::publish);
        CommittedApplierFactory groups =
                (id, tables, mailbox) -> coordinators.host(id, tables, mailbox, sick().access());
        brokers.add(LocalBroker.start(
                1, blockingStore(), BrokerEpoch.NONE, metadata, Map.of(GroupCoordinators.TOPIC, groups)));
        brokers.add(LocalBroker.start(2, new MemoryLogStore(), BrokerEpoch.NONE, metadata));
        brokers.add(LocalBroker.start(3, new MemoryLogStore(), BrokerEpoch.NONE, metadata));
        metadata.apply(new Command.FinaliseFeatures(FeatureLevel.SUPPORTED));
        create(ORDERS, "orders");
        create(GROUPS, GroupCoordinators.TOPIC);
        Appends.awaitPositions(sick().access(), ORDERS, PartitionPositions::epochCommitted);
        Appends.awaitPositions(sick().access(), GROUPS, PartitionPositions::epochCommitted);
        eviction.check();
    }

    @AfterEach
    void stop() {
        disk.release();
        brokers.forEach(LocalBroker::close);
        brokers.forEach(broker -> assertThat(broker.fatal()).isNull());
    }

    @Test
    void shouldRejectNewRequestsWithoutTheLoop() {
        CompletableFuture<Appended> pending = hang();

        degrade();
        moveLeaders();

        Partition moved = Objects.requireNonNull(metadata.image().partition(ORDERS));
        var notLeader = new Refusal.ByReplica(new Rejection.NotLeader(moved.leader(), moved.leaderEpoch()));
        assertThat(pending).isNotDone();
        assertThat(append()).isCompletedExceptionally();
        assertThat(sick().access().positions(ORDERS)).isEqualTo(new Outcome.Refused<>(notLeader));
        assertThat(sick().access().read(ORDERS, 0, OptionalLong.empty(), 100, ByteBuffer::allocate, ReadMode.COMMITTED))
                .isEqualTo(new Outcome.Refused<>(notLeader));
        assertThat(coordinators.describeShards(group -> true).get(0)).isCompletedWithValue(Optional.empty());
        assertThat(deleteGroup()).containsExactly(new GroupRefusal.NotCoordinator(GROUPS));
    }

    @Test
    void shouldDisconnectClientsOnceForEachChangeThatTheLoopMisses() {
        assertThat(hang()).isNotDone();
        assertThat(disconnectsAfterChecks()).isZero();

        degrade();
        assertThat(disconnectsAfterChecks()).isEqualTo(1);
        moveLeaders();
        assertThat(disconnectsAfterChecks()).isEqualTo(2);
    }

    @Test
    void shouldDisconnectTheClientsOfAStarvedBrokerOnlyForAStalledDisk() {
        starved = true;
        assertThat(hang()).isNotDone();

        metadata.apply(new Command.DegradeBroker(
                SICK, Degradation.Cause.UNRESPONSIVE, "", metadata.image().index()));
        moveLeaders();
        assertThat(disconnectsAfterChecks()).isZero();

        degrade();
        assertThat(disconnectsAfterChecks()).isEqualTo(1);
    }

    @Test
    void shouldKeepConnectionsIfTheLoopAppliesTheDemotion() {
        degrade();
        moveLeaders();
        sick().awaitImage();

        assertThat(disconnectsAfterChecks()).isZero();
    }

    @Test
    void shouldApplyAllMissedImagesWhenTheDiskRecovers() {
        CompletableFuture<Appended> pending = hang();
        degrade();
        moveLeaders();
        List<PartitionId> created = IntStream.range(0, 40)
                .mapToObj(number -> new PartitionId(new TopicId(new UUID(8, number)), 0))
                .toList();
        created.forEach(id -> create(id, "topic-" + created.indexOf(id)));

        disk.release();
        sick().awaitImage();

        await().until(pending::isDone);
        assertThat(pending.handle((stored, failure) -> failure instanceof Appends.RefusedException refused
                        && !refused.refusal().definite()))
                .isCompletedWithValue(true);
        assertThat(created).allMatch(id -> sick().access().sizeBytes(id).isPresent());
    }

    private CompletableFuture<Appended> hang() {
        disk.acquireUninterruptibly();
        CompletableFuture<Appended> pending = append();
        await().until(disk::hasQueuedThreads);
        return pending;
    }

    private CompletableFuture<Appended> append() {
        return Appends.append(sick().access(), ORDERS, Acks.ALL, "value");
    }

    private List<Object> deleteGroup() {
        List<Object> outcomes = new ArrayList<>();
        coordinators.delete(new GroupId("billing"), null, new GroupListener<>() {
            @Override
            public void done(Boolean deleted) {
                outcomes.add(deleted);
            }

            @Override
            public void refused(GroupRefusal refusal) {
                outcomes.add(refusal);
            }
        });
        return outcomes;
    }

    private int disconnectsAfterChecks() {
        IntStream.range(0, 5).forEach(round -> eviction.check());
        return disconnects.get();
    }

    private void degrade() {
        metadata.apply(new Command.DegradeBroker(
                SICK, Degradation.Cause.STALLED_DISK, "", metadata.image().index()));
    }

    private void moveLeaders() {
        metadata.apply(new Command.MoveLeaders(sick().identity()));
    }

    private void create(PartitionId id, String name) {
        metadata.apply(new Command.CreateTopic(
                id.topic(),
                name,
                id.equals(GROUPS),
                Map.of("min.insync.replicas", "2"),
                List.of(List.of(SICK, new BrokerId(2), new BrokerId(3)))));
    }

    private LocalBroker sick() {
        return brokers.get(0);
    }

    private LogStore blockingStore() {
        LogStore store = new MemoryLogStore();
        return (LogStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("write")) {
                        disk.acquire();
                        disk.release();
                    }
                    return method.invoke(store, arguments);
                });
    }
}

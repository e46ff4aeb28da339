package io.thalweg.broker.runtime.group;

import static io.thalweg.broker.runtime.testing.Appends.awaitPositions;
import static io.thalweg.broker.runtime.testing.Appends.positions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.link.CommittedApplierFactory;
import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.runtime.testing.LocalBroker;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three data planes replicate a coordinator partition whose log is trimmed. Broker 3 ends up as its only replica. */
@Slow
final class TrimmedCoordinatorTest {
    private static final PartitionId COORDINATOR = new PartitionId(new TopicId(new UUID(7, 7)), 0);
    private static final PartitionId ORDERS = new PartitionId(new TopicId(new UUID(8, 8)), 0);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final GroupId IDLE = new GroupId("idle");
    private static final GroupId BUSY = new GroupId("busy");
    private static final GroupId DELETED = new GroupId("deleted");
    private static final int COMMITS = 40;

    private final DirectMetadata metadata = new DirectMetadata(new UUID(1, 2));
    private final Map<Integer, MemoryLogStore> stores = new HashMap<>();
    private final Map<Integer, BrokerEpoch> epochs = new HashMap<>();
    private final Map<Integer, LocalBroker> brokers = new HashMap<>();
    private final Map<Integer, GroupCoordinators> coordinators = new HashMap<>();

    /** Whether the disk of broker 3 was replaced. */
    private boolean newDisk;

    /** Keeps the coordinators from seeing that a snapshot is due. */
    private volatile boolean hidesSize;

    @BeforeEach
    void startAndCommit() {
        for (int id = 1; id <= 3; id++) {
            stores.put(id, new MemoryLogStore());
            start(id);
        }
        var replicas = List.of(List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3)));
        var settings = Map.of("min.insync.replicas", "1", "retention.ms", "-1");
        metadata.apply(new Command.CreateTopic(ORDERS.topic(), "orders", false, settings, replicas));
        metadata.apply(new Command.CreateTopic(COORDINATOR.topic(), GroupCoordinators.TOPIC, true, settings, replicas));
        awaitInSync();
        commit(IDLE, 42);
        commit(DELETED, 7);
    }

    @AfterEach
    void stopAll() {
        brokers.values().forEach(LocalBroker::close);
        brokers.values().forEach(broker -> assertThat(broker.fatal()).isNull());
    }

    @Test
    void shouldGiveTheTableToAFollowerThatFellBehindTheLogStart() {
        // given
        stop(3);
        deleteAGroupAndCommit();
        awaitTrim();

        // when
        start(3);

        // then
        assertOffsetsOnBrokerThree();
    }

    @Test
    void shouldGiveTheTableToANewReplica() {
        // given
        deleteAGroupAndCommit();
        awaitTrim();
        stop(3);

        // when
        stores.put(3, new MemoryLogStore());
        newDisk = true;
        start(3);

        // then
        assertOffsetsOnBrokerThree();
    }

    @Test
    void shouldTrimEveryReplicaWhenAllDisksAreNearlyFull() {
        // given: the log has grown without a snapshot
        hidesSize = true;
        deleteAGroupAndCommit();
        brokers.values().forEach(broker -> broker.disk().allow(false, true));
        assertThat(logStart()).isZero();

        // when
        hidesSize = false;

        // then
        brokers.values()
                .forEach(broker -> awaitPositions(broker.access(), COORDINATOR, now -> now.logStart() > COMMITS));
        assertOffsetsOnBrokerThree();
    }

    /** As the leader after a failover, and again after its own restart. */
    private void assertOffsetsOnBrokerThree() {
        awaitInSync();
        stop(1);
        stop(2);
        assertOffsets();
        stop(3);
        start(3);
        assertOffsets();
    }

    private void assertOffsets() {
        awaitInSync();
        assertThat(logStart()).isPositive();
        assertThat(offsets(IDLE)).containsExactly(42L);
        assertThat(offsets(BUSY)).containsExactly((long) COMMITS);
        assertThat(offsets(DELETED)).isEmpty();
    }

    private void deleteAGroupAndCommit() {
        var deleted = new Response<Boolean>();
        leader().delete(DELETED, null, deleted);
        deleted.join();
        for (int offset = 1; offset <= COMMITS; offset++) {
            commit(BUSY, offset);
        }
    }

    private void commit(GroupId group, long offset) {
        var committed = new Response<Boolean>();
        leader().reset(group, Map.of(ORDERS, new CommittedOffset(offset, 1, "m".repeat(4_000))), null, committed);
        committed.join();
    }

    private List<Long> offsets(GroupId group) {
        var offsets = new Response<SortedMap<PartitionId, CommittedOffset>>();
        leader().offsets(group, Set.of(), offsets);
        return offsets.join().values().stream().map(CommittedOffset::offset).toList();
    }

    /** Waits until the log no longer has the first commits. */
    private void awaitTrim() {
        await().atMost(PATIENCE).until(() -> logStart() > 10);
    }

    private long logStart() {
        return positions(Objects.requireNonNull(brokers.get(leaderId())).access(), COORDINATOR)
                .logStart();
    }

    private GroupCoordinators leader() {
        return Objects.requireNonNull(coordinators.get(leaderId()));
    }

    private int leaderId() {
        return Objects.requireNonNull(partition().leader()).value();
    }

    private Partition partition() {
        return Objects.requireNonNull(metadata.image().partition(COORDINATOR));
    }

    private void start(int id) {
        var groups = new GroupCoordinators(metadata::image, () -> 0);
        var access = new CompletableFuture<PartitionAccess>();
        Map<String, CommittedApplierFactory> appliers = Map.of(
                GroupCoordinators.TOPIC,
                (partition, tables, mailbox) -> groups.host(
                        partition,
                        tables,
                        mailbox,
                        access.orTimeout(1, TimeUnit.MINUTES).join()));
        MemoryLogStore store = Objects.requireNonNull(stores.get(id));
        BrokerEpoch earlier = epochs.getOrDefault(id, BrokerEpoch.NONE);
        LocalBroker broker = newDisk && id == 3
                ? LocalBroker.startOnNewDisk(id, store, earlier, metadata, appliers)
                : LocalBroker.start(id, store, earlier, metadata, appliers);
        access.complete((PartitionAccess) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionAccess.class},
                (proxy, method, arguments) -> hidesSize && method.getName().equals("sizeBytes")
                        ? OptionalLong.empty()
                        : method.invoke(broker.access(), arguments)));
        brokers.put(id, broker);
        epochs.put(id, broker.epoch());
        coordinators.put(id, groups);
    }

    private void stop(int id) {
        LocalBroker broker = Objects.requireNonNull(brokers.remove(id));
        broker.close();
        assertThat(broker.fatal()).isNull();
        metadata.apply(new Command.FenceBrokers(List.of(broker.identity())));
        if (!brokers.isEmpty()) {
            awaitInSync();
        }
    }

    private void awaitInSync() {
        await().atMost(PATIENCE)
                .until(() -> metadata.image().inSync(partition()).size() == brokers.size());
        brokers.values().forEach(LocalBroker::awaitImage);
        awaitPositions(
                Objects.requireNonNull(brokers.get(leaderId())).access(), COORDINATOR, now -> now.epochCommitted());
    }

    private static final class Response<T> implements GroupListener<T> {
        private final CompletableFuture<T> future = new CompletableFuture<>();

        @Override
        public void done(T answer) {
            future.complete(answer);
        }

        @Override
        public void refused(GroupRefusal refusal) {
            future.completeExceptionally(new AssertionError(refusal));
        }

        T join() {
            return future.orTimeout(1, TimeUnit.MINUTES).join();
        }
    }
}

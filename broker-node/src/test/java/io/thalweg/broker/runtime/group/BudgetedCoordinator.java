package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A broker with a given heap size that leads all coordinator partitions, whose logs commit when the test says so. */
final class BudgetedCoordinator {
    static final TopicId ORDERS = new TopicId(new UUID(2, 2));
    private static final TopicId COORDINATOR = new TopicId(new UUID(1, 1));
    private static final BrokerId ONE = new BrokerId(1);
    private static final int SHARDS = 64;

    GroupCoordinators groups;
    final List<CoordinatorPartition<Drivers>> hosted = new ArrayList<>();
    private final List<ScriptedPartition> logs = new ArrayList<>();
    private ClusterImage image = ClusterImage.empty(new UUID(1, 1));
    private long nowMillis = 1_000;

    /** Records the outcome of a request of any kind. */
    static final class Response<T> implements GroupListener<T>, MemberStream {
        final List<String> events = new ArrayList<>();
        String outcome = "waiting";

        @Nullable
        T result;

        List<PartitionId> assigned = List.of();
        long memberEpoch;

        @Override
        public void admitted(ClientEvent event) {
            events.add("new " + event.label());
        }

        @Override
        public void rejected(ClientEvent event) {
            events.add("rejected " + event.label());
        }

        @Override
        public void done(T result) {
            this.result = result;
            outcome = "ok";
        }

        @Override
        public void refused(GroupRefusal refusal) {
            outcome = refusal.toString();
        }

        @Override
        public void joined(MemberId member, int heartbeatIntervalMillis) {
            outcome = "ok";
        }

        @Override
        public void assigned(long memberEpoch, List<PartitionId> partitions) {
            this.memberEpoch = memberEpoch;
            assigned = partitions;
        }

        @Override
        public void ended(GroupRefusal reason) {
            refused(reason);
        }
    }

    BudgetedCoordinator(long heapBytes) {
        groups = coordinators(heapBytes);
        register();
        apply(new Command.ActivateBroker(
                Objects.requireNonNull(image.broker(ONE)).identity()));
        Map<String, String> settings = Map.of("min.insync.replicas", "1");
        apply(new Command.CreateTopic(
                COORDINATOR, GroupCoordinators.TOPIC, true, settings, Collections.nCopies(SHARDS, List.of(ONE))));
        apply(new Command.CreateTopic(ORDERS, "orders", false, settings, Collections.nCopies(6, List.of(ONE))));
        for (int index = 0; index < SHARDS; index++) {
            logs.add(new ScriptedPartition(new PartitionId(COORDINATOR, index)));
        }
        restart();
    }

    private GroupCoordinators coordinators(long heapBytes) {
        var created = new GroupCoordinators(() -> image, () -> nowMillis, heapBytes);
        var ids = new AtomicLong();
        created.connect(new TransactionPorts(
                TransactionPorts.NONE.participants(),
                TransactionPorts.NONE.coordinators(),
                () -> CompletableFuture.completedFuture(ids.incrementAndGet()),
                () -> 0,
                () -> 0,
                () -> 0,
                TransactionLimits.DEFAULT));
        return created;
    }

    void restartWithHeap(long heapBytes) {
        groups = coordinators(heapBytes);
        restart();
    }

    void stop() {
        hosted.forEach(CoordinatorPartition::onRemoved);
        hosted.clear();
    }

    /** Loads all partitions from their stored tables. */
    void restart() {
        stop();
        for (ScriptedPartition log : logs) {
            var partition = groups.hosted.host(
                    new PartitionId(COORDINATOR, hosted.size()),
                    log.reader(),
                    task -> {
                        task.run();
                        return true;
                    },
                    log);
            log.appliedBy(partition);
            partition.onLeading(5);
            hosted.add(partition);
        }
        commitAll();
    }

    void commitAll() {
        logs.forEach(ScriptedPartition::commitAll);
    }

    void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nowMillis += 1_000;
            hosted.forEach(partition -> partition.onTick(nowMillis));
            commitAll();
        }
    }

    ScriptedPartition logOf(GroupId group) {
        return logs.get(group.coordinatorPartition(SHARDS));
    }

    <T> Response<T> call(Consumer<Response<T>> request) {
        var response = new Response<T>();
        request.accept(response);
        commitAll();
        return response;
    }

    <T> CompletableFuture<T> share(GroupId group, ShareCoordinators.Operation<T> operation) {
        CompletableFuture<T> result = groups.shares().run(group.coordinatorPartition(SHARDS), operation);
        commitAll();
        return result;
    }

    GroupShard shardOf(GroupId group) {
        return Objects.requireNonNull(
                        hosted.get(group.coordinatorPartition(SHARDS)).shards())
                .groups
                .shard();
    }

    void expandOrders(int partitions) {
        hosted.forEach(shard -> shard.onTopics(List.of(new TopicShape(ORDERS, "orders", partitions)), Set.of()));
        commitAll();
    }

    long usedBytes(StateKind kind) {
        return groups.memory().pool(kind).usedBytes();
    }

    long percent(StateKind kind) {
        return 100 * usedBytes(kind) / groups.memory().pool(kind).limitBytes();
    }

    /** The heap of the stored tables, whose arrays this fixture shares with the coordinators. */
    long storedArrayBytes() {
        return logs.stream()
                .flatMap(log -> log.table.entrySet().stream())
                .mapToLong(row -> 40L + row.getKey().length + row.getValue().length)
                .sum();
    }

    private void register() {
        apply(new Command.RegisterBroker(new BrokerRegistration(
                ONE,
                new UUID(4, 4),
                new UUID(3, 3),
                new TreeMap<>(Map.of("peer", new Endpoint("b1", 7401))),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED)));
    }

    ClusterImage image() {
        return image;
    }

    void apply(Command command) {
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        assertThat(applied.reply().accepted()).as("%s", applied.reply()).isTrue();
        image = applied.image();
    }
}

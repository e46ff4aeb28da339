package io.thalweg.client.internal.runtime.group;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.CoordinatorRoute;
import io.thalweg.client.internal.runtime.cluster.RetriedCall;
import io.thalweg.client.internal.runtime.observe.Meter;
import io.thalweg.client.internal.runtime.port.MemberIdentity;
import io.thalweg.client.internal.runtime.port.MemberOffsets;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commits and reads the offsets of one group. Offsets belong to a topic's id: those of a topic that was deleted are
 * never committed for another one of the same name. Thread-safe. Commits reach the coordinator one after the other, in
 * the order of their calls.
 */
public final class GroupOffsets {
    private final ClientCore core;
    private final String group;
    private final CoordinatorRoute route;
    private final Supplier<@Nullable MemberIdentity> member;
    private final Meter latency;
    private final Meter errors;
    private CompletableFuture<Void> last = CompletableFuture.allOf();

    /** {@code member} says who commits, or null while the consumer is out of its group. */
    public GroupOffsets(ClientCore core, String group, Supplier<@Nullable MemberIdentity> member) {
        this.core = core;
        this.group = group;
        this.route = new CoordinatorRoute(core, group);
        this.member = member;
        this.latency = core.meters()
                .timer("thalweg.consumer.commit.latency", "From a commit to its acknowledgement", "group", group);
        this.errors = core.meters().counter("thalweg.consumer.commit.errors", "Commits that failed", "group", group);
    }

    public String name() {
        return group;
    }

    /** Completes when the commits that were begun have ended, in whatever way. */
    public CompletableFuture<Void> commitsDone() {
        return commit(Map.of(), Map.of());
    }

    /**
     * Commits offsets.
     *
     * @param readFrom ids of the topics that the partitions were read from; a partition without one is that of the
     *     topic which has the name now
     */
    public synchronized CompletableFuture<Void> commit(
            Map<TopicPartition, CommittedOffset> offsets, Map<TopicPartition, UUID> readFrom) {
        Map<TopicPartition, CommittedOffset> copy = Map.copyOf(offsets);
        long asked = core.clocks().nowNanos();
        CompletableFuture<Void> mine = copy.isEmpty()
                ? last.handle((done, failure) -> failure).thenAccept(ignored -> {})
                : last.handle((done, failure) -> failure)
                        .thenCompose(ignored -> send(copy, readFrom, asked, null))
                        .whenComplete((done, failure) -> report(copy, asked, failure));
        last = mine;
        return mine;
    }

    /** Adds offsets to a transaction, after the commits that were begun. */
    public synchronized CompletableFuture<Void> addTo(
            ProducerIdentity transaction,
            Map<TopicPartition, CommittedOffset> offsets,
            Map<TopicPartition, UUID> readFrom) {
        long asked = core.clocks().nowNanos();
        last = last.handle((done, failure) -> failure)
                .thenCompose(ignored -> send(offsets, readFrom, asked, transaction));
        return last;
    }

    /** Reports the outcome of a commit that began at {@code asked} to the metrics and the interceptors. */
    public void report(Map<TopicPartition, CommittedOffset> offsets, long asked, @Nullable Throwable failure) {
        if (failure != null) {
            errors.add(1);
            return;
        }
        latency.recordNanos(core.clocks().nowNanos() - asked, core.callbacks()::run);
        if (!core.interceptors().isEmpty()) {
            core.callbacks().run(() -> core.interceptors().committed(group, offsets));
        }
    }

    private CompletableFuture<Void> send(
            Map<TopicPartition, CommittedOffset> offsets,
            Map<TopicPartition, UUID> readFrom,
            long asked,
            @Nullable ProducerIdentity transaction) {
        watch(offsets.keySet());
        return core.change(new WhenKnown(offsets.keySet(), readFrom.keySet()), asked, coordinator -> {
            MemberIdentity identity = member.get();
            if (identity == null) {
                return CompletableFuture.failedFuture(ThalwegException.of(
                        ErrorReason.UNKNOWN_MEMBER, "the consumer is not currently a member of group " + group));
            }
            ClusterView view = core.watch().view();
            Map<String, UUID> ids = idsOf(offsets.keySet(), view);
            Map<TopicPartition, CommittedOffset> present = new HashMap<>(offsets);
            present.keySet().removeIf(partition -> {
                UUID now = ids.get(partition.topic());
                return now == null || !now.equals(readFrom.getOrDefault(partition, now));
            });
            if (present.isEmpty()) {
                return CompletableFuture.allOf();
            }
            return transaction == null
                    ? core.network().groups().commit(coordinator, group, identity, present, ids)
                    : core.network()
                            .transactions()
                            .addOffsets(coordinator, transaction, group, new MemberOffsets(identity, present, ids));
        });
    }

    /** The committed offsets of partitions of the topics that have the names now. */
    public CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(Set<TopicPartition> partitions) {
        watch(partitions);
        return core.call(
                new WhenKnown(partitions, Set.of()),
                coordinator -> core.network()
                        .groups()
                        .committed(
                                coordinator,
                                group,
                                partitions,
                                idsOf(partitions, core.watch().view())));
    }

    /** The committed offset of a partition of the topic with this id, or null. */
    public CompletableFuture<@Nullable CommittedOffset> committed(TopicPartition partition, UUID topicId) {
        return core.call(
                        route,
                        coordinator -> core.network()
                                .groups()
                                .committed(coordinator, group, Set.of(partition), Map.of(partition.topic(), topicId)))
                .thenApply(offsets -> offsets.get(partition));
    }

    private void watch(Set<TopicPartition> partitions) {
        partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .forEach(topic -> core.watch().watch(topic, core.knownIndex()));
    }

    private static Map<String, UUID> idsOf(Set<TopicPartition> partitions, ClusterView view) {
        Map<String, UUID> ids = new HashMap<>();
        for (TopicPartition partition : partitions) {
            TopicRoute known = view.topic(partition.topic());
            if (known != null) {
                ids.put(partition.topic(), known.id());
            }
        }
        return ids;
    }

    /** The coordinator, but only once all topics are known, because offsets go by topic id. */
    private final class WhenKnown implements RetriedCall.Route {
        private final Set<TopicPartition> partitions;
        private final Set<TopicPartition> read;
        private final long graceUntil;

        /** Partitions that were {@code read} did exist; that their topic is gone is no mistake of the caller. */
        WhenKnown(Set<TopicPartition> partitions, Set<TopicPartition> read) {
            this.partitions = partitions;
            this.read = read;
            this.graceUntil = core.clocks().nowNanos() + MissingPartition.GRACE_MILLIS * 1_000_000;
        }

        @Override
        public @Nullable BrokerAddress target() {
            ClusterView view = core.watch().view();
            for (TopicPartition partition : partitions) {
                ThalwegException missing = read.contains(partition)
                        ? view.forbidden(partition.topic())
                        : MissingPartition.in(view, partition);
                if (missing != null && core.clocks().nowNanos() - graceUntil >= 0) {
                    throw missing;
                }
                boolean unknown = view.topic(partition.topic()) == null && !view.isMissing(partition.topic());
                if (missing != null || unknown) {
                    return null;
                }
            }
            return route.target();
        }

        @Override
        public @Nullable BrokerError problem() {
            return route.problem();
        }

        @Override
        public boolean learn(BrokerError error) {
            return route.learn(error);
        }

        /**
         * Whether a topic or partition is there is for the metadata to say: the coordinator, or this client, may be a
         * moment behind.
         */
        @Override
        public boolean isFinal(BrokerError error) {
            return switch (error.reason()) {
                case TOPIC_NOT_FOUND, PARTITION_OUT_OF_RANGE -> false;
                default -> RetriedCall.Route.super.isFinal(error);
            };
        }
    }
}

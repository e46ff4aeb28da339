package io.thalweg.client.internal.runtime.admin;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.admin.group.GroupDescription;
import io.thalweg.client.api.admin.group.GroupMember;
import io.thalweg.client.api.admin.group.GroupStatus;
import io.thalweg.client.api.admin.group.GroupSummary;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.api.admin.undo.UndoNotice;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.CoordinatorRoute;
import io.thalweg.client.internal.runtime.port.GroupCalls;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of the admin service that deals with groups. */
final class GroupAdmin {
    private final ClientCore core;
    private final Function<Map<TopicPartition, Position>, CompletableFuture<Map<TopicPartition, ListedOffset>>> locate;

    GroupAdmin(
            ClientCore core,
            Function<Map<TopicPartition, Position>, CompletableFuture<Map<TopicPartition, ListedOffset>>> locate) {
        this.core = core;
        this.locate = locate;
    }

    /** Asks every broker, because each knows the groups that it coordinates. */
    CompletableFuture<List<GroupSummary>> list() {
        return core.onAny(any -> core.network().admin().liveBrokers(any, 0).thenCompose(brokers -> {
            brokers.values().forEach(core.network()::connectNow);
            List<CompletableFuture<GroupCalls.Listed>> asked = brokers.values().stream()
                    .map(broker -> core.watch()
                            .unlessFenced(broker, core.network().groups().list(broker)))
                    .toList();
            return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                    .thenApply(all ->
                            merged(asked.stream().map(CompletableFuture::join).toList()));
        }));
    }

    /** @throws ThalwegException while a coordinator is missing; the call is then tried again */
    static List<GroupSummary> merged(List<GroupCalls.Listed> answers) {
        requireAllShards(answers);
        Map<String, GroupSummary> byName = new HashMap<>();
        answers.forEach(answer -> answer.groups().forEach(group -> byName.put(group.group(), group)));
        return byName.values().stream()
                .sorted(Comparator.comparing(GroupSummary::group))
                .toList();
    }

    private static void requireAllShards(List<GroupCalls.Listed> answers) {
        Set<Integer> answered = new HashSet<>();
        int count = 0;
        for (GroupCalls.Listed answer : answers) {
            if (answer.shards() == null) {
                return;
            }
            answered.addAll(answer.shards());
            count = Math.max(count, answer.shardCount());
        }
        if (answered.size() < count) {
            throw ThalwegException.of(
                    ErrorReason.NOT_COORDINATOR,
                    "only " + answered.size() + " of " + count
                            + " partitions of __coordinator have a leader that lists their groups");
        }
    }

    CompletableFuture<GroupDescription> describe(String group) {
        return status(group).thenApply(GroupStatus::description);
    }

    CompletableFuture<GroupStatus> status(String group) {
        requireName(group);
        return topicIds()
                .thenCompose(ids -> onCoordinator(
                        group, coordinator -> core.network().groups().describe(coordinator, group, ids)));
    }

    CompletableFuture<OffsetPlan> planReset(String group, List<String> topics, Position position) {
        Objects.requireNonNull(position, "the position must not be null");
        return describe(group).thenCompose(described -> {
            Map<TopicPartition, Long> current = new HashMap<>();
            described.committed().forEach((partition, committed) -> current.put(partition, committed.offset()));
            return planReset(group, current, topics, position);
        });
    }

    /** @param current the group's offsets, whose topics are planned if {@code topics} is empty */
    CompletableFuture<OffsetPlan> planReset(
            String group, Map<TopicPartition, Long> current, List<String> topics, Position position) {
        Set<String> chosen = new HashSet<>(topics);
        if (chosen.isEmpty()) {
            current.keySet().forEach(partition -> chosen.add(partition.topic()));
        }
        return partitionsOf(chosen).thenCompose(partitions -> {
            Map<TopicPartition, Position> questions = new HashMap<>();
            partitions.forEach(partition -> questions.put(partition, position));
            return locate.apply(questions).thenApply(listed -> plan(group, current, listed));
        });
    }

    /** All partitions of these topics; fails if there is no such topic. */
    private CompletableFuture<Set<TopicPartition>> partitionsOf(Set<String> names) {
        return topics().thenCompose(listed -> {
            Map<String, Integer> counts = new ConcurrentHashMap<>();
            listed.forEach(topic -> counts.put(topic.name(), topic.partitions()));
            return whenKnown(
                            names,
                            counts.keySet(),
                            topic -> counts.put(topic.name(), topic.partitions().size()))
                    .thenApply(known -> {
                        Set<TopicPartition> partitions = new HashSet<>();
                        for (String name : names) {
                            for (int i = 0; i < counts.getOrDefault(name, 0); i++) {
                                partitions.add(new TopicPartition(name, i));
                            }
                        }
                        return partitions;
                    });
        });
    }

    /**
     * A list of topics may be older than one that it lacks. Asked for by name, a topic is found or surely not there.
     */
    private CompletableFuture<Void> whenKnown(Set<String> names, Set<String> known, Consumer<TopicDescription> found) {
        CompletableFuture<?>[] asked = names.stream()
                .filter(name -> !known.contains(name))
                .map(name -> core.onAny(broker -> core.network().admin().describeTopic(broker, name))
                        .thenAccept(found))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(asked);
    }

    private static OffsetPlan plan(
            String group, Map<TopicPartition, Long> current, Map<TopicPartition, ListedOffset> listed) {
        Map<TopicPartition, Long> from = new HashMap<>(current);
        from.keySet().retainAll(listed.keySet());
        Map<TopicPartition, Long> to = new HashMap<>();
        listed.forEach((partition, position) -> {
            long inside = Math.max(position.logStart(), Math.min(position.offset(), position.highWatermark()));
            to.put(partition, inside);
        });
        return new OffsetPlan(group, from, to);
    }

    CompletableFuture<UndoNotice> applyReset(OffsetPlan plan) {
        Objects.requireNonNull(plan, "the plan must not be null");
        Map<TopicPartition, CommittedOffset> offsets = new HashMap<>();
        plan.to().forEach((partition, offset) -> offsets.put(partition, CommittedOffset.of(offset)));
        Set<String> names =
                plan.to().keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        return topicIds()
                .thenCompose(listed -> {
                    Map<String, UUID> ids = new ConcurrentHashMap<>(listed);
                    return whenKnown(names, listed.keySet(), topic -> ids.put(topic.name(), topic.topicId()))
                            .thenApply(known -> ids);
                })
                .thenCompose(ids -> changeOnCoordinator(
                        plan.group(),
                        coordinator -> core.network().groups().reset(coordinator, plan.group(), offsets, ids)));
    }

    CompletableFuture<UndoNotice> delete(String group) {
        requireName(group);
        return changeOnCoordinator(group, coordinator -> core.network().groups().delete(coordinator, group));
    }

    /** Resolves a static id only once, so that no retry removes the member's successor. */
    CompletableFuture<Boolean> removeMember(String group, String member) {
        requireName(group);
        Objects.requireNonNull(member, "the member must not be null");
        return onCoordinator(group, coordinator -> core.network().groups().describe(coordinator, group, Map.of()))
                .thenCompose(status -> {
                    Optional<String> found = memberId(status.description().members(), member);
                    // The broker also gets an unknown id, so that it authorizes and audits every call.
                    return remove(group, found.orElse(member)).thenApply(removed -> removed || found.isPresent());
                });
    }

    private static Optional<String> memberId(List<GroupMember> members, String id) {
        return Stream.concat(
                        members.stream().filter(member -> member.memberId().equals(id)),
                        members.stream()
                                .filter(member ->
                                        !id.isEmpty() && member.staticId().equals(id)))
                .map(GroupMember::memberId)
                .findFirst();
    }

    /** Returns false if the member is gone. An attempt whose response was lost may have removed it, and its group. */
    private CompletableFuture<Boolean> remove(String group, String memberId) {
        return changeOnCoordinator(
                        group, coordinator -> core.network().groups().removeMember(coordinator, group, memberId))
                .thenApply(done -> true)
                .exceptionally(failure -> {
                    ThalwegException cause = ThalwegException.from(failure);
                    if (cause.reason() != ErrorReason.UNKNOWN_MEMBER && cause.reason() != ErrorReason.GROUP_NOT_FOUND) {
                        throw cause;
                    }
                    return false;
                });
    }

    private static void requireName(String group) {
        Objects.requireNonNull(group, "the name of a group must not be null");
    }

    private <T> CompletableFuture<T> onCoordinator(String group, Function<BrokerAddress, CompletableFuture<T>> call) {
        return core.call(new CoordinatorRoute(core, group), call);
    }

    private <T> CompletableFuture<T> changeOnCoordinator(
            String group, Function<BrokerAddress, CompletableFuture<T>> call) {
        return core.change(new CoordinatorRoute(core, group), call);
    }

    private CompletableFuture<List<TopicSummary>> topics() {
        return core.onAny(broker -> core.network().admin().listTopics(broker, false, core.knownIndex()));
    }

    private CompletableFuture<Map<String, UUID>> topicIds() {
        return topics().thenApply(topics -> {
            Map<String, UUID> ids = new HashMap<>();
            topics.forEach(topic -> ids.put(topic.name(), topic.topicId()));
            return ids;
        });
    }
}

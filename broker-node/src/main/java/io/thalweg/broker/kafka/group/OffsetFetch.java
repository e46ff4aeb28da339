package io.thalweg.broker.kafka.group;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.transactional.StableOffsets;
import io.thalweg.broker.kafka.ClientSoftware;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.statistics.RecordEnds;
import io.thalweg.broker.runtime.group.ChildStarts;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.access.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import thalweg.shaded.kafka.common.message.OffsetFetchRequestData;
import thalweg.shaded.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import thalweg.shaded.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import thalweg.shaded.kafka.common.message.OffsetFetchResponseData;
import thalweg.shaded.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import thalweg.shaded.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import thalweg.shaded.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import thalweg.shaded.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import thalweg.shaded.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Returns the offsets of groups, whichever kind of client has committed them. With {@code require_stable}, a partition
 * whose offset an open transaction may replace has an error instead. Thread-safe.
 */
final class OffsetFetch {
    private static final int FIRST_VERSION_WITH_GROUP_ERROR = 2;
    private static final int FIRST_BATCHED_VERSION = 8;

    private final KafkaParts parts;
    private final ImageView view;
    private final GroupCalls calls;
    private final RecordEnds ends;

    OffsetFetch(KafkaParts parts, GroupCalls calls) {
        this.parts = parts;
        this.view = parts.view();
        this.calls = calls;
        this.ends = new RecordEnds(parts.reports());
    }

    CompletableFuture<OffsetFetchResponseData> answer(OffsetFetchRequestData request, KafkaCall call) {
        var loading = new LoadingCheck(parts.self(), parts.freshImages()::next);
        if (call.version() >= FIRST_BATCHED_VERSION) {
            Map<String, OffsetFetchRequestGroup> once = new LinkedHashMap<>();
            request.groups().forEach(group -> once.putIfAbsent(group.groupId(), group));
            return GroupCalls.each(
                            List.copyOf(once.values()), group -> fetch(group, request.requireStable(), call, loading))
                    .thenApply(groups -> new OffsetFetchResponseData().setGroups(groups));
        }
        OffsetFetchRequestGroup asked = batched(request);
        return fetch(asked, request.requireStable(), call, loading).thenApply(group -> {
            if (group.errorCode() != Errors.NONE.code() && call.version() < FIRST_VERSION_WITH_GROUP_ERROR) {
                Errors error = Errors.forCode(group.errorCode());
                named(asked).forEach((name, indexes) -> group.topics().add(without(name, indexes, error)));
            }
            return single(group);
        });
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            OffsetFetchRequestGroup asked, boolean stable, KafkaCall call, LoadingCheck loading) {
        Caller caller = call.caller();
        boolean passesExpired =
                asked.topics() != null && !ClientSoftware.of(call.connection()).resetsAfterFetch();
        var response = new OffsetFetchResponseGroup().setGroupId(asked.groupId());
        return GroupCalls.group(caller, Operation.DESCRIBE, asked.groupId())
                .thenCompose(group -> readForOwner(group, asked, stable, caller))
                .thenCompose(stored -> {
                    // Read after the answer: the image of a coordinator has every topic that its positions are in.
                    ClusterImage image = view.image();
                    return asked.topics() == null
                            ? tell(visible(partitions(stored), caller, image), stored, name -> true, image)
                            : tell(
                                    named(asked),
                                    stored,
                                    name -> caller.admits(Right.topic(Operation.DESCRIBE, name)),
                                    image);
                })
                .thenCompose(topics -> passesExpired ? afterExpired(topics) : CompletableFuture.completedFuture(topics))
                .thenApply(response::setTopics)
                .exceptionallyCompose(problem -> loading.refine(asked.groupId(), GroupErrors.of(problem))
                        .thenApply(error -> response.setErrorCode(error.code())));
    }

    private CompletableFuture<StableOffsets> readForOwner(
            GroupId group, OffsetFetchRequestGroup asked, boolean stable, Caller caller) {
        ClusterImage image = view.image();
        Set<PartitionId> existing = new HashSet<>();
        named(asked).forEach((name, indexes) -> {
            if (!caller.admits(Right.topic(Operation.DESCRIBE, name))) {
                return;
            }
            var topic = new NamedTopic(image.topic(name), true);
            indexes.stream()
                    .flatMap(index -> Stream.ofNullable(topic.partition(index)))
                    .forEach(existing::add);
        });
        return new ChildStarts(parts.groups(), calls::call, group, caller.client())
                .prepare(existing, image)
                .thenCompose(starts -> read(group, asked, stable).thenApply(stored -> {
                    var offsets = new TreeMap<>(stored.offsets());
                    offsets.values().removeIf(offset -> offset.firstEnd().isPresent());
                    starts.forEach(offsets::putIfAbsent);
                    return new StableOffsets(offsets, stored.unstable());
                }));
    }

    private CompletableFuture<StableOffsets> read(GroupId group, OffsetFetchRequestGroup asked, boolean stable) {
        if (stable) {
            Set<PartitionId> wanted = wanted(asked, view.image());
            return calls.ask((groups, answer) -> groups.transactions().stableOffsets(group, wanted, answer));
        }
        return calls.<SortedMap<PartitionId, CommittedOffset>>ask(
                        (groups, answer) -> groups.offsets(group, Set.of(), answer))
                .thenApply(offsets -> new StableOffsets(offsets, Set.of()));
    }

    /**
     * The partitions for whose pending offsets the coordinator waits, so that other members cause no delay. Empty
     * stands for all, which is also safe if the image lacks a topic that the coordinator knows a moment later.
     */
    private static Set<PartitionId> wanted(OffsetFetchRequestGroup asked, ClusterImage image) {
        Set<PartitionId> wanted = new HashSet<>();
        for (Map.Entry<String, Set<Integer>> named : named(asked).entrySet()) {
            var topic = new NamedTopic(image.topic(named.getKey()), true);
            for (int index : named.getValue()) {
                PartitionId partition = topic.partition(index);
                if (partition == null) {
                    return Set.of();
                }
                wanted.add(partition);
            }
        }
        return Set.copyOf(wanted);
    }

    private static Set<PartitionId> partitions(StableOffsets stored) {
        Set<PartitionId> all = new LinkedHashSet<>(stored.offsets().keySet());
        all.addAll(stored.unstable());
        return all;
    }

    private CompletableFuture<List<OffsetFetchResponseTopics>> tell(
            Map<String, Set<Integer>> wanted, StableOffsets stored, Predicate<String> allowed, ClusterImage image) {
        List<OffsetFetchResponseTopics> topics = new ArrayList<>();
        Map<PartitionId, OffsetFetchResponsePartitions> ofOwnClients = new HashMap<>();
        wanted.forEach((name, indexes) -> {
            var topic = new NamedTopic(image.topic(name), allowed.test(name));
            OffsetFetchResponseTopics answers = without(name, indexes, topic.allowed() ? Errors.NONE : topic.error());
            topics.add(answers);
            for (OffsetFetchResponsePartitions answer : answers.partitions()) {
                PartitionId partition = topic.allowed() ? topic.partition(answer.partitionIndex()) : null;
                CommittedOffset position =
                        partition == null ? null : stored.offsets().get(partition);
                if (partition != null && stored.unstable().contains(partition)) {
                    answer.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
                } else if (position != null) {
                    answer.setCommittedOffset(position.offset())
                            .setCommittedLeaderEpoch(KafkaIds.leaderEpoch(position.leaderEpoch()))
                            .setMetadata(position.metadata());
                    if (!position.fromKafka()) {
                        ofOwnClients.put(partition, answer);
                    }
                }
            }
        });
        return withinRecords(ofOwnClients, image).thenApply(corrected -> topics);
    }

    /**
     * Our own consumers read past control records and commit there. Kafka's clients are told an end before those
     * records, and their tools would show a negative lag, so they get that end as the position.
     */
    private CompletableFuture<Void> withinRecords(
            Map<PartitionId, OffsetFetchResponsePartitions> answers, ClusterImage image) {
        return correct(answers, positions -> ends.before(positions, image));
    }

    private static CompletableFuture<Void> correct(
            Map<PartitionId, OffsetFetchResponsePartitions> answers,
            Function<Map<PartitionId, Long>, CompletableFuture<Map<PartitionId, Long>>> corrections) {
        Map<PartitionId, Long> positions = new HashMap<>();
        answers.forEach((partition, answer) -> positions.put(partition, answer.committedOffset()));
        return corrections
                .apply(positions)
                .thenAccept(found -> found.forEach((partition, end) -> Objects.requireNonNull(answers.get(partition))
                        .setCommittedOffset(end)
                        .setCommittedLeaderEpoch(KafkaIds.UNKNOWN)));
    }

    /**
     * Some clients compare the offset with the log start themselves, and would then jump to the end, past the records
     * that are still stored. They get the log start as the position.
     */
    private CompletableFuture<List<OffsetFetchResponseTopics>> afterExpired(List<OffsetFetchResponseTopics> topics) {
        ClusterImage image = view.image();
        Map<PartitionId, OffsetFetchResponsePartitions> answers = new HashMap<>();
        for (OffsetFetchResponseTopics topic : topics) {
            var named = new NamedTopic(image.topic(topic.name()), true);
            for (OffsetFetchResponsePartitions answer : topic.partitions()) {
                PartitionId partition = named.partition(answer.partitionIndex());
                if (partition != null && answer.committedOffset() >= 0) {
                    answers.put(partition, answer);
                }
            }
        }
        return correct(answers, positions -> ends.afterExpired(positions, image))
                .thenApply(_ -> topics);
    }

    private static Map<String, Set<Integer>> named(OffsetFetchRequestGroup asked) {
        Map<String, Set<Integer>> named = new LinkedHashMap<>();
        Objects.requireNonNullElse(asked.topics(), List.<OffsetFetchRequestTopics>of())
                .forEach(topic -> named.computeIfAbsent(topic.name(), name -> new LinkedHashSet<>())
                        .addAll(topic.partitionIndexes()));
        return named;
    }

    private static Map<String, Set<Integer>> visible(Set<PartitionId> partitions, Caller caller, ClusterImage image) {
        Map<String, Set<Integer>> visible = new LinkedHashMap<>();
        VisibleTopic.of(partitions, caller, image)
                .forEach(topic -> visible.put(topic.name(), new LinkedHashSet<>(topic.partitions())));
        return visible;
    }

    /** The answers for partitions without a position. */
    private static OffsetFetchResponseTopics without(String name, Set<Integer> indexes, Errors error) {
        return new OffsetFetchResponseTopics()
                .setName(name)
                .setPartitions(indexes.stream()
                        .map(index -> new OffsetFetchResponsePartitions()
                                .setPartitionIndex(index)
                                .setCommittedOffset(KafkaIds.UNKNOWN)
                                .setErrorCode(error.code()))
                        .toList());
    }

    private static OffsetFetchRequestGroup batched(OffsetFetchRequestData request) {
        return new OffsetFetchRequestGroup()
                .setGroupId(request.groupId())
                .setTopics(
                        request.topics() == null
                                ? null
                                : request.topics().stream()
                                        .map(topic -> new OffsetFetchRequestTopics()
                                                .setName(topic.name())
                                                .setPartitionIndexes(topic.partitionIndexes()))
                                        .toList());
    }

    private static OffsetFetchResponseData single(OffsetFetchResponseGroup group) {
        var response = new OffsetFetchResponseData().setErrorCode(group.errorCode());
        for (OffsetFetchResponseTopics topic : group.topics()) {
            List<OffsetFetchResponsePartition> partitions = topic.partitions().stream()
                    .map(partition -> new OffsetFetchResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setCommittedOffset(partition.committedOffset())
                            .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                            .setMetadata(partition.metadata())
                            .setErrorCode(partition.errorCode()))
                    .toList();
            response.topics()
                    .add(new OffsetFetchResponseTopic().setName(topic.name()).setPartitions(partitions));
        }
        return response;
    }
}

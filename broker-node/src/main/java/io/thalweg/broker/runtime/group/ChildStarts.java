package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.SplitGate;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.security.quota.ClientIdentity;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a consumer that begins at the latest offset from skipping what a child receives while it is held. The
 * coordinator cannot know the reset policy, but a member fetches its group's offsets before it applies that policy:
 *
 * <ol>
 *   <li>Before a member gets the offsets of a parent, the ends of the unassigned children are stored as their <em>first
 *       ends</em>. If the group already has an offset below a child's fence, it needs the whole child, and its start is
 *       committed.
 *   <li>Before the owner of a child learns that it has no offset, the child's replicas get the first end, which they
 *       give to that client as the latest offset ({@link HandOvers}).
 * </ol>
 *
 * If a leader does not answer, the group reads the child from its start. One instance serves one request.
 */
public record ChildStarts(GroupAccess groups, Calls calls, GroupId group, ClientIdentity caller) {

    /** Turns a refusal into the error of the caller's protocol. */
    public interface Calls {
        <T> CompletableFuture<T> call(Consumer<GroupListener<T>> request);
    }

    /** Returns positions for partitions that have none. Has no effect unless the caller owns one of the partitions. */
    public CompletableFuture<Map<PartitionId, CommittedOffset>> prepare(Set<PartitionId> asked, ClusterImage image) {
        List<TopicShape> topics = asked.stream()
                .map(PartitionId::topic)
                .distinct()
                .flatMap(id -> Stream.ofNullable(image.topic(id)))
                .filter(topic -> !topic.growth().splits().isEmpty())
                .map(TopicShape::of)
                .toList();
        if (topics.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return calls.<GroupAccess.Ownership>call(done -> groups.ownership(group, done))
                .thenCompose(known -> {
                    Map<PartitionId, String> owners = known.clientIds();
                    return asked.stream().noneMatch(partition -> isCaller(owners.get(partition)))
                            ? CompletableFuture.completedFuture(Map.of())
                            : store(ownedAmong(topics, owners), owners.keySet(), known.offsets())
                                    .thenCompose(_ -> handOver(asked, owners, known.offsets()));
                });
    }

    private List<TopicShape> ownedAmong(List<TopicShape> topics, Map<PartitionId, String> owners) {
        return topics.stream()
                .filter(topic -> topic.partitionIds().anyMatch(partition -> isCaller(owners.get(partition))))
                .toList();
    }

    private CompletableFuture<Boolean> store(
            List<TopicShape> topics, Set<PartitionId> owned, Map<PartitionId, CommittedOffset> offsets) {
        Map<PartitionId, Boolean> whole = new HashMap<>();
        for (TopicShape topic : topics) {
            topic.partitionIds().filter(child -> !owned.contains(child)).forEach(child -> {
                List<SplitGate.Fence> fences = SplitGate.fencesOf(topic, child.index());
                boolean behind = fences.stream().anyMatch(fence -> {
                    CommittedOffset offset = offsets.get(fence.parent());
                    return offset != null && offset.isPosition() && offset.offset() < fence.offset();
                });
                if (!fences.isEmpty() && startOf(behind, null).refines(offsets.get(child))) {
                    whole.put(child, behind);
                }
            });
        }
        if (whole.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return groups.leaders()
                .ask(whole.keySet().stream().map(FenceQuestion::bounds).collect(Collectors.toSet()))
                .thenCompose(answers -> {
                    Map<PartitionId, CommittedOffset> starts = new HashMap<>();
                    whole.forEach((child, behind) ->
                            starts.put(child, startOf(behind, answers.get(FenceQuestion.bounds(child)))));
                    return calls.call(done -> groups.storeStarts(group, starts, done));
                });
    }

    private static CommittedOffset startOf(boolean whole, FenceQuestion.@Nullable Answer bounds) {
        return whole
                ? new CommittedOffset(bounds == null ? 0 : bounds.start(), -1, "")
                : CommittedOffset.firstEnd(bounds == null ? 0 : bounds.end());
    }

    private CompletableFuture<Map<PartitionId, CommittedOffset>> handOver(
            Set<PartitionId> asked, Map<PartitionId, String> owners, Map<PartitionId, CommittedOffset> offsets) {
        Set<FenceQuestion> questions = new HashSet<>();
        for (PartitionId child : asked) {
            CommittedOffset stored = offsets.get(child);
            if (stored != null && isCaller(owners.get(child))) {
                stored.firstEnd()
                        .ifPresent(end -> questions.add(FenceQuestion.handOver(child, end, caller.clientId())));
            }
        }
        return groups.leaders()
                .ask(questions)
                .thenApply(answers -> questions.stream()
                        .filter(question -> !answers.containsKey(question))
                        .collect(Collectors.toMap(question -> question.fence().parent(), _ -> startOf(true, null))));
    }

    /** An id that is empty or not ASCII may differ between the membership and the request, so it matches any. */
    private boolean isCaller(@Nullable String owner) {
        return owner != null
                && (new ClientIdentity("", owner, "").clientId().equals(caller.clientId())
                        || owner.isEmpty()
                        || owner.chars().anyMatch(letter -> letter < ' ' || letter > '~'));
    }
}

package io.thalweg.broker.kafka.group;

import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.classic.CoordinatorErrors;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.runtime.group.GroupAccess;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.group.GroupListener;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import thalweg.shaded.kafka.common.protocol.Errors;

/** What all requests about groups do: check the right and the name, and ask the coordinator. Thread-safe. */
public final class GroupCalls {
    /** So many groups of one request are asked for at a time, so that it cannot fill the coordinators' mailboxes. */
    private static final int AT_ONCE = 128;

    private final GroupAccess coordinators;

    GroupCalls(GroupAccess coordinators) {
        this.coordinators = coordinators;
    }

    /** The group of that name. The right is checked before the name is. */
    public static CompletableFuture<GroupId> group(Caller caller, Operation operation, String name) {
        try {
            caller.require(Right.group(operation, name));
            return CompletableFuture.completedFuture(new GroupId(name));
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(Errors.INVALID_GROUP_ID.exception(e.getMessage()));
        }
    }

    /** The answers for the groups of a request, in their order. No answer may fail. */
    public static <G, A> CompletableFuture<List<A>> each(List<G> groups, Function<G, CompletableFuture<A>> answer) {
        List<A> answers = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.allOf();
        for (int from = 0; from < groups.size(); from += AT_ONCE) {
            List<G> some = groups.subList(from, Math.min(groups.size(), from + AT_ONCE));
            done = done.thenCompose(before -> {
                List<CompletableFuture<A>> asked = some.stream().map(answer).toList();
                return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                        .thenRun(() -> asked.forEach(one -> answers.add(one.join())));
            });
        }
        return done.thenApply(all -> answers);
    }

    /** Whether these coordinator partitions include all that the broker leads. A list without one would look whole. */
    public static boolean includesAllLed(Set<Integer> listed, BrokerId self, ClusterImage image) {
        Topic topic = image.topic(GroupCoordinators.TOPIC);
        return topic == null
                || IntStream.range(0, topic.partitions().size())
                        .filter(index -> !listed.contains(index))
                        .mapToObj(index -> image.partition(new PartitionId(topic.id(), index)))
                        .noneMatch(partition -> partition != null && self.equals(partition.leader()));
    }

    /** The coordinator's answer; a refusal fails it with one of Kafka's exceptions. */
    <T> CompletableFuture<T> ask(BiConsumer<GroupAccess, GroupListener<T>> request) {
        var future = new CompletableFuture<T>();
        request.accept(coordinators, new GroupListener<>() {
            @Override
            public void done(T answer) {
                future.complete(answer);
            }

            @Override
            public void refused(GroupRefusal refusal) {
                String message = refusal instanceof GroupRefusal.ByGroup rule
                        ? rule.rejection().message()
                        : null;
                future.completeExceptionally(CoordinatorErrors.of(refusal).exception(message));
            }
        });
        return future;
    }

    <T> CompletableFuture<T> call(Consumer<GroupListener<T>> request) {
        return ask((_, answer) -> request.accept(answer));
    }

    CompletableFuture<GroupDescription> describe(Caller caller, String name) {
        return group(caller, Operation.DESCRIBE, name)
                .thenCompose(group -> ask((groups, answer) -> groups.describe(group, answer)));
    }
}

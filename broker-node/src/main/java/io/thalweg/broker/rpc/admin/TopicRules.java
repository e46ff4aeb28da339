package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.planning.AlterationPlan;
import io.thalweg.proto.v1.DescribeTopicResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the changes of topics, and checks them against state outside the metadata.
 *
 * @param guards returns the guard for the caller of the current request
 * @param growths likewise
 */
public record TopicRules(TopicPlanning planning, Supplier<Guard> guards, UndoPolicy undo, Supplier<Growth> growths) {
    /** Rules that accept the planner's terms for every growth. */
    public TopicRules(TopicPlanning planning, Supplier<Guard> guards, UndoPolicy undo) {
        this(
                planning,
                guards,
                undo,
                () -> (plan, _) ->
                        CompletableFuture.completedFuture(plan.command().growth()));
    }

    /** Decides what added partitions mean for the keys of a topic, or rejects them. */
    public interface Growth {
        CompletableFuture<GrowthTerms> terms(AlterationPlan.Planned plan, boolean force);
    }

    /** Rejects a change that would harm the readers of a topic. */
    public interface Guard {
        /**
         * Returns warnings for the operator.
         *
         * @param after null if the topic is to be deleted
         * @param force turns a rejection into a warning
         * @param sizes asks the leaders of the topic
         */
        CompletableFuture<List<String>> check(
                Topic before,
                @Nullable Topic after,
                boolean force,
                Supplier<CompletableFuture<DescribeTopicResponse>> sizes);

        /** Returns a guard that runs the other check after this one has passed. */
        default Guard andThen(Guard other) {
            return (before, after, force, sizes) -> check(before, after, force, sizes)
                    .thenCompose(first -> other.check(before, after, force, sizes)
                            .thenApply(second -> Stream.concat(first.stream(), second.stream())
                                    .toList()));
        }
    }
}

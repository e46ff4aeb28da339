package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.FenceQuestion;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The leaders of parent partitions, as coordinators see them. Thread-safe; never blocks. */
@FunctionalInterface
public interface FenceLeaders {
    FenceLeaders NONE = _ -> CompletableFuture.completedFuture(Map.of());

    /** Returns the answers that leaders give in time. */
    CompletableFuture<Map<FenceQuestion, FenceQuestion.Answer>> ask(Set<FenceQuestion> questions);
}

package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.FenceQuestion;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The leaders of parent partitions, as coordinators see them. Thread-safe; never blocks. */
@FunctionalInterface
public interface FenceLeaders {
    FenceLeaders NONE = _ -> CompletableFuture.completedFuture(Set.of());

    /** Returns the questions that their leaders confirm in time. */
    CompletableFuture<Set<FenceQuestion>> drained(Set<FenceQuestion> questions);
}

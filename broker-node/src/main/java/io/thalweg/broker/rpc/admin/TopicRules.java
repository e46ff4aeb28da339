package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.model.Topic;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Plans the changes of topics, and checks them against state outside the metadata.
 *
 * @param guards returns the guard for the caller of the current request
 */
public record TopicRules(TopicPlanning planning, Supplier<Guard> guards) {
    /** Rejects a change that would harm the readers of a topic. */
    public interface Guard {
        /** @param after null if the topic is to be deleted */
        CompletableFuture<Void> check(Topic before, @Nullable Topic after);
    }
}

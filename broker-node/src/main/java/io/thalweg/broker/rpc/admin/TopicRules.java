package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.metadata.model.Topic;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Plans the changes of topics, and checks them against state outside the metadata. */
public record TopicRules(TopicPlanning planning, Guard guard) {
    /** Rejects a change that would harm the readers of a topic. */
    public interface Guard {
        /** @param after null if the topic is to be deleted */
        CompletableFuture<Void> check(Caller caller, Topic before, @Nullable Topic after);
    }
}

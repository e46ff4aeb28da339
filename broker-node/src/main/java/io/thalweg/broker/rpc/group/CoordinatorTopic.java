package io.thalweg.broker.rpc.group;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.admin.TopicPlanning;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the coordinator topic when the first coordinator is requested. Thread-safe. */
public final class CoordinatorTopic {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTopic.class);
    private static final int IMAGE_WAIT_SECONDS = 10;

    /** Plans the coordinator topic on an image. */
    @FunctionalInterface
    public interface Planning {
        /** @throws RejectedException while too few brokers are active to place its replicas */
        TopicPlanning.Plan plan(ClusterImage image) throws RejectedException;
    }

    private final ImageView view;
    private final MetadataChanges changes;
    private final Planning planning;
    private final FreshImages images;
    private final Set<ErrorReason> loggedReasons = ConcurrentHashMap.newKeySet();

    public CoordinatorTopic(MetadataChanges changes, Planning planning) {
        this.view = changes.view();
        this.changes = changes;
        this.planning = planning;
        this.images = new FreshImages(changes);
    }

    /** Images that are new enough to say that something does not exist. */
    public FreshImages images() {
        return images;
    }

    /** The topic, once this broker's image has it. */
    public CompletableFuture<Topic> whenThere() {
        Topic known = view.image().topic(GroupCoordinators.TOPIC);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        // A copy, because a caller that times its future out would otherwise skip the log.
        return create().whenComplete((topic, problem) -> {
                    if (problem != null) {
                        logOnce(Replies.failure(problem));
                    }
                })
                .copy();
    }

    /** Kafka's clients retry without showing the cause. */
    private void logOnce(Failure failure) {
        if (loggedReasons.add(failure.reason())) {
            LOG.warn(
                    "Cannot create {}. Groups, queues and transactions are unavailable until a retry succeeds: {}",
                    GroupCoordinators.TOPIC,
                    failure.message());
        }
    }

    private CompletableFuture<Topic> create() {
        TopicPlanning.Plan plan;
        try {
            plan = planning.plan(view.image());
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
        // Another broker may have been faster, so the image decides, and the reply only gives the cause.
        return changes.propose(plan.command(), true)
                .thenCompose(outcome -> view.atLeast(outcome.index())
                        .orTimeout(IMAGE_WAIT_SECONDS, TimeUnit.SECONDS)
                        .thenCompose(image -> found(image.topic(GroupCoordinators.TOPIC), outcome.reply())));
    }

    private static CompletableFuture<Topic> found(@Nullable Topic topic, CommandReply reply) {
        String cause = reply instanceof CommandReply.Rejected rejected
                ? " Its creation was rejected: " + rejected.message()
                : "";
        return topic != null
                ? CompletableFuture.completedFuture(topic)
                : CompletableFuture.failedFuture(new RejectedException(Failure.of(
                        ErrorReason.ERROR_REASON_BROKER_NOT_READY,
                        "The coordinator topic does not exist yet." + cause)));
    }
}

package io.thalweg.broker.rpc.group;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.admin.TopicPlanning;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Creates the coordinator topic when the first coordinator is requested. Thread-safe. */
public final class CoordinatorTopic {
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
        TopicPlanning.Plan plan;
        try {
            plan = planning.plan(view.image());
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
        // Another broker may have been faster: whatever the reply says, the image at its index has the topic.
        return changes.propose(plan.command(), true)
                .thenCompose(outcome -> view.atLeast(outcome.index()).orTimeout(IMAGE_WAIT_SECONDS, TimeUnit.SECONDS))
                .thenCompose(image -> found(image.topic(GroupCoordinators.TOPIC)));
    }

    private static CompletableFuture<Topic> found(@Nullable Topic topic) {
        return topic != null
                ? CompletableFuture.completedFuture(topic)
                : CompletableFuture.failedFuture(new RejectedException(Failure.of(
                        ErrorReason.ERROR_REASON_BROKER_NOT_READY, "The coordinator topic does not exist yet.")));
    }
}

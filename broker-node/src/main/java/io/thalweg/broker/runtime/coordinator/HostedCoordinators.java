package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.link.PartitionMailbox;
import io.thalweg.broker.runtime.link.TableReader;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The coordinator partitions that have a replica on this broker. Thread-safe. */
public final class HostedCoordinators<S extends Iterable<Shard>> {
    private static final PartitionId NOWHERE = new PartitionId(new TopicId(new UUID(0, 0)), 0);

    private final Map<PartitionId, CoordinatorPartition<S>> hosted = new ConcurrentHashMap<>();
    private final DeletedTopics deleted = new DeletedTopics();
    private final Supplier<ClusterImage> image;
    private final CoordinatorContext<S> context;

    /** @param image the newest image of this broker; the other parameters are those of {@link CoordinatorContext} */
    public HostedCoordinators(
            Supplier<ClusterImage> image,
            Function<Term, S> shards,
            CoordinatorContext.RowObserver observer,
            LongSupplier clockMillis) {
        this.image = image;
        this.context = new CoordinatorContext<>(shards, observer, clockMillis, hosted::remove);
    }

    /** Adds a replica; called on its loop. */
    public CoordinatorPartition<S> host(
            PartitionId id, TableReader tables, PartitionMailbox mailbox, PartitionAccess partitions) {
        var created = new CoordinatorPartition<>(id, tables, mailbox, partitions, context);
        hosted.put(id, created);
        // Read only now: a newer image either is seen here or finds the partition among the hosted.
        ClusterImage now = image.get();
        created.initTopics(catalog(now), deleted.with(now));
        return created;
    }

    public Map<PartitionId, CoordinatorPartition<S>> partitions() {
        return Collections.unmodifiableMap(hosted);
    }

    /**
     * As {@link CoordinatorPartition#request}.
     *
     * @param index maps the number of coordinator partitions to the wanted one
     */
    public void request(
            IntUnaryOperator index,
            DiskUse use,
            Consumer<CoordinatorFailure> failed,
            BiConsumer<S, OpenRequest> handler) {
        Topic topic = image.get().topic(CoordinatorPartition.TOPIC);
        int found = topic == null ? -1 : index.applyAsInt(topic.partitions().size());
        PartitionId id = topic == null || found < 0 ? NOWHERE : new PartitionId(topic.id(), found);
        CoordinatorPartition<S> partition = hosted.get(id);
        if (partition == null) {
            failed.accept(new CoordinatorFailure(id, null, null));
        } else {
            partition.request(use, failed, handler);
        }
    }

    /** Tells all coordinators here of topics that appeared, grew or were deleted, and of changed rights. */
    public void onImage(ClusterImage next, ImageChanges changes) {
        if (!changes.everything()
                && !changes.access()
                && changes.created().isEmpty()
                && changes.altered().isEmpty()
                && changes.deleted().isEmpty()) {
            return;
        }
        List<TopicShape> topics = catalog(next);
        deleted.onImage(next, changes);
        Set<TopicId> gone = deleted.with(next);
        hosted.values().forEach(partition -> partition.onTopics(topics, gone));
    }

    private static List<TopicShape> catalog(ClusterImage image) {
        return image.topics().stream()
                .filter(topic -> !topic.hidden())
                .map(TopicShape::of)
                .toList();
    }
}

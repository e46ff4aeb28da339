package io.thalweg.broker.kafka.cluster;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.Tombstone;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of the topics whose deletion this broker has seen. A client that still uses such a topic would recreate it
 * with the default partitions and settings. A name is forgotten when no client has asked for it for a day. Thread-safe.
 */
final class RecentDeletions implements ImageView.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RecentDeletions.class);
    private static final Duration RETENTION = Duration.ofDays(1);
    private static final int MAX_NAMES = 10_000;

    private record Use(long nanos, boolean logged) {}

    private final SequencedMap<String, Use> names = new LinkedHashMap<>();
    private final LongSupplier nanos;
    private ClusterImage previous;

    RecentDeletions(ClusterImage image, LongSupplier nanos) {
        this.previous = image;
        this.nanos = nanos;
    }

    @Override
    public synchronized void onImage(ClusterImage image, ImageChanges changes) {
        Iterable<TopicId> deleted = changes.everything()
                ? previous.topics().stream()
                        .map(Topic::id)
                        .filter(id -> image.topic(id) == null)
                        .toList()
                : changes.deleted();
        for (TopicId id : deleted) {
            Topic topic = previous.topic(id);
            Tombstone tombstone = image.tombstone(id);
            if (topic != null) {
                remember(topic.name(), false);
            } else if (tombstone != null) {
                remember(tombstone.name(), false);
            }
        }
        previous = image;
    }

    private void remember(String name, boolean logged) {
        names.putLast(name, new Use(nanos.getAsLong(), logged));
        if (names.size() > MAX_NAMES) {
            names.pollFirstEntry();
        }
    }

    /** Whether a missing topic may be created automatically. A refusal restarts the name's retention. */
    synchronized boolean allowsCreation(String name) {
        Use last = names.get(name);
        if (last == null || nanos.getAsLong() - last.nanos() >= RETENTION.toNanos()) {
            // The caller may have seen a deletion whose image has not reached this listener yet.
            return previous.topic(name) == null;
        }
        if (!last.logged()) {
            LOG.warn(
                    "A Kafka client asks for the deleted topic {}, which is not recreated automatically. Stop the"
                            + " client, or create the topic.",
                    name);
        }
        remember(name, true);
        return false;
    }
}

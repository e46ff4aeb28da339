package io.thalweg.broker.simulation.coordinator;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The metadata: production commands change the image, and each process receives the changes after a delay. */
public final class SimTopics {
    public static final TopicId COORDINATOR = new TopicId(new UUID(0, 2));
    private static final BrokerId BROKER = new BrokerId(1);
    private static final ClusterImage WITHOUT_TOPICS = withoutTopics();

    private final SimClock clock;
    private final LongSupplier delay;
    private final List<Feed> feeds = new ArrayList<>();
    private ClusterImage image;

    /** The image of one process. */
    public static final class Feed implements Supplier<ClusterImage> {
        private final Queue<Applied> unseen = new ArrayDeque<>();
        private ImageView.Listener listener = (next, changes) -> {};
        private ClusterImage seen;

        private Feed(ClusterImage seen) {
            this.seen = seen;
        }

        @Override
        public ClusterImage get() {
            return seen;
        }

        void listen(ImageView.Listener added) {
            listener = added;
            added.onImage(seen, ImageChanges.all(seen.index()));
        }

        private void advance() {
            Applied next = unseen.remove();
            seen = next.image();
            listener.onImage(seen, next.changes());
        }
    }

    public SimTopics(SimClock clock, LongSupplier delay) {
        this.clock = clock;
        this.delay = delay;
        image = WITHOUT_TOPICS;
    }

    private static Command registration() {
        return new Command.RegisterBroker(new BrokerRegistration(
                BROKER,
                new UUID(4, 6),
                new UUID(3, 3),
                new TreeMap<>(Map.of("peer", new Endpoint("localhost", 7401))),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED));
    }

    private static ClusterImage withoutTopics() {
        ClusterImage first =
                next(ClusterImage.empty(new UUID(1, 1)), registration()).image();
        ClusterImage registered = next(first, registration()).image();
        var identity = Objects.requireNonNull(registered.broker(BROKER)).identity();
        return next(registered, new Command.ActivateBroker(identity)).image();
    }

    private static Applied next(ClusterImage image, Command command) {
        return CommandApply.apply(image, command, image.index() + 1);
    }

    /** Sends the processes an image in which no topic has changed. */
    public void publishUnchanged() {
        apply(new Command.Barrier());
    }

    public ClusterImage image() {
        return image;
    }

    public Feed newFeed() {
        var feed = new Feed(image);
        feeds.add(feed);
        return feed;
    }

    /** Returns the placement of new partitions. It is unrelated to the simulated leaders. */
    public static List<List<BrokerId>> replicas(int partitions) {
        return Collections.nCopies(partitions, List.of(BROKER));
    }

    public static Command creation(TopicId id, String name, int partitions, Map<String, String> settings) {
        Map<String, String> config = new TreeMap<>(settings);
        config.put(TopicConfig.MIN_INSYNC_REPLICAS, "1");
        return new Command.CreateTopic(id, name, id.equals(COORDINATOR), config, replicas(partitions));
    }

    /** Returns the image that the command would produce. */
    public ClusterImage preview(Command command) {
        return next(image, command).image();
    }

    /** Returns whether the command was accepted. */
    public boolean apply(Command command) {
        Applied applied = next(image, command);
        clock.note("metadata: %s: %s", command, applied.reply());
        image = applied.image();
        for (Feed feed : feeds) {
            feed.unseen.add(applied);
            clock.in(delay.getAsLong(), feed::advance);
        }
        return applied.reply().accepted();
    }
}

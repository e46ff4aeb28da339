package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.broker.runtime.link.UnansweredException;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A metadata log, and a broker whose image of it stays behind until it is told to catch up. */
public final class LaggingMetadata implements MetadataLink {

    final ImageView view = new ImageView(ClusterImage.empty(new UUID(1, 1)));
    public final MetadataChanges changes = new MetadataChanges(this, view, UUID::randomUUID);
    /** Without the wrapper that applies a command once. */
    public final List<Command> proposed = new ArrayList<>();
    /** What others do just before this broker's next proposals that are no barriers. */
    public final Deque<Command> meanwhile = new ArrayDeque<>();

    /** Each receives an unanswered copy of one of the next proposals that are not barriers. */
    public final Deque<Consumer<Command>> earlierCopies = new ArrayDeque<>();

    public boolean reachable = true;
    /** Answers are held back until they are completed here. */
    public boolean holds;

    public final Deque<Runnable> held = new ArrayDeque<>();
    private volatile ClusterImage image = view.image();

    LaggingMetadata() {
        this(3);
    }

    LaggingMetadata(int brokers) {
        this(brokers, FeatureLevel.SUPPORTED);
    }

    public LaggingMetadata(int brokers, int featureLevel) {
        for (int id = 1; id <= brokers; id++) {
            BrokerId broker = new BrokerId(id);
            UUID storage = new UUID(id, id);
            elsewhere(new Command.RegisterBroker(new BrokerRegistration(
                    broker,
                    storage,
                    storage,
                    new TreeMap<>(Map.of("peer", new Endpoint("b" + id, 7401))),
                    "",
                    RestartKind.LOSSY,
                    BrokerEpoch.NONE,
                    0,
                    List.of(),
                    featureLevel)));
            BrokerIdentity registered =
                    Objects.requireNonNull(image.broker(broker)).identity();
            elsewhere(new Command.ActivateBroker(registered));
        }
        catchUp();
    }

    @Override
    public CompletableFuture<Proposed> propose(Command command, boolean waitUntilServed, long timeoutMillis) {
        proposed.add(command instanceof Command.Once once ? once.command() : command);
        if (!reachable) {
            return CompletableFuture.failedFuture(new UnansweredException(
                    new CommandReply.Rejected(RejectionReason.NO_METADATA_QUORUM, "nobody answers", Map.of())));
        }
        if (!(command instanceof Command.Barrier) && !meanwhile.isEmpty()) {
            elsewhere(meanwhile.removeFirst());
        }
        boolean duplicated = !(command instanceof Command.Barrier) && !earlierCopies.isEmpty();
        if (duplicated) {
            earlierCopies.removeFirst().accept(command);
        }
        CommandReply reply = apply(command);
        Proposed outcome = new Proposed(image.index(), reply, duplicated);
        CompletableFuture<Proposed> answer = new CompletableFuture<>();
        Runnable complete = () -> answer.complete(outcome);
        if (holds) {
            held.add(complete);
        } else {
            complete.run();
        }
        return answer;
    }

    /** Another broker changes something, and this one does not hear of it yet. */
    public void elsewhere(Command command) {
        CommandReply reply = apply(command);
        if (!reply.accepted()) {
            throw new AssertionError(command + " was answered " + reply);
        }
    }

    CommandReply apply(Command command) {
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        image = applied.image();
        return applied.reply();
    }

    public void catchUp() {
        view.publish(image, ImageChanges.all(image.index()));
    }

    public ClusterImage image() {
        return image;
    }

    Topic topic(String name) {
        return Objects.requireNonNull(image.topic(name));
    }

    Command.CreateTopic creation(String name) {
        List<BrokerId> replicas = List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));
        TopicId id = new TopicId(new UUID(image.index(), name.hashCode()));
        return new Command.CreateTopic(id, name, false, Map.of(), List.of(replicas));
    }
}

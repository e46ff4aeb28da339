package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a broker does about repeated requests below feature level 5, where no results are stored. At level 4, a retry
 * fences the earlier attempts, and a response fences the copies of its proposal. Thread-safe.
 *
 * @param mark the client's header, if it sent one
 */
record LegacyRetries(
        MetadataLink metadata, ImageView view, @Nullable CallAttempt mark) {

    /** True below level 5, and for a late attempt whose retry was fenced at level 4. */
    boolean applies() {
        ClusterImage image = view.image();
        CallAttempt own = mark;
        return image.counters().featureLevel() < FeatureLevel.CALL_RESULTS
                || (own != null
                        && image.retriedCalls().stream()
                                .anyMatch(retry -> retry.call().equals(own.call()) && retry.number() > own.number()));
    }

    CompletableFuture<Void> fenceEarlierAttempts() {
        return mark == null || mark.number() == 1 || !supportsAttempts()
                ? CompletableFuture.allOf()
                : fence(mark)
                        .thenCompose(outcome -> Replies.accepted(outcome.reply()))
                        .thenAccept(reply -> {});
    }

    CompletableFuture<Proposed> propose(Command command, boolean waitUntilServed) {
        boolean fences = supportsAttempts();
        Command proposed = mark != null && fences ? new Command.Attempt(mark, command) : command;
        // If two concurrent proposals get the same id, the worst result is that one is fenced, with TIMED_OUT.
        UUID id = new UUID(view.image().index(), proposed.hashCode());
        Command sent = fences ? new Command.Attempt(new CallAttempt(id, 1), proposed) : proposed;
        return metadata.propose(sent, waitUntilServed, MetadataChanges.TIMEOUT_MILLIS)
                .thenCompose(outcome -> {
                    if (!outcome.duplicated()) {
                        return CompletableFuture.completedFuture(outcome);
                    }
                    // A copy that is still in transit must not undo a change that follows the response.
                    return (fences ? fence(new CallAttempt(id, 2)) : CompletableFuture.completedFuture(outcome))
                            .exceptionallyCompose(MetadataChanges::unconfirmed)
                            .thenCompose(fenced -> MetadataChanges.ownImage(view, outcome.index()))
                            .thenApply(image ->
                                    new Proposed(outcome.index(), resolve(command, outcome.reply(), image), true));
                });
    }

    private CompletableFuture<Proposed> fence(CallAttempt attempt) {
        return metadata.propose(
                new Command.Attempt(attempt, new Command.Barrier()), false, MetadataChanges.TIMEOUT_MILLIS);
    }

    /** Voters of an older release cannot read the marked command. */
    private boolean supportsAttempts() {
        return view.image().counters().featureLevel() >= FeatureLevel.CALL_ATTEMPTS;
    }

    /**
     * Another copy of the command may be the cause of a rejection, or may yet succeed. A rejection therefore becomes a
     * success if the change is known to be made, and otherwise {@code TIMED_OUT}.
     */
    private static CommandReply resolve(Command command, CommandReply reply, ClusterImage image) {
        if (reply instanceof CommandReply.Rejected rejected) {
            return isDone(command, rejected.reason(), image) ? CommandReply.done() : Proposed.unknown(rejected);
        }
        if (reply instanceof CommandReply.Accepted accepted && !accepted.items().isEmpty()) {
            return CommandReply.items(accepted.items().stream()
                    .map(item -> item.accepted() ? item : ItemOutcome.rejected(RejectionReason.TIMED_OUT))
                    .toList());
        }
        return reply;
    }

    /** For the other commands, apply itself accepts a duplicate while the change is in effect. */
    private static boolean isDone(Command command, RejectionReason reason, ClusterImage image) {
        if (command instanceof Command.RecoverLeader recover) {
            Partition partition = image.partition(recover.partition());
            return partition != null
                    && partition.recoveries().stream()
                            .anyMatch(recovery -> recovery.epoch() > recover.version()
                                    && recovery.reason().equals(recover.reason())
                                    && recovery.evidence().equals(recover.evidence())
                                    && (recover.chosen() == null
                                            || recovery.leader().equals(recover.chosen())));
        }
        // The topic existed when the command was planned, so it has been deleted and its tombstone removed.
        return command instanceof Command.DeleteTopic && reason == RejectionReason.TOPIC_NOT_FOUND;
    }

    /** Gives the topic an id by which any broker recognizes the call that created it. */
    Command.CreateTopic withIdOfCall(Command.CreateTopic planned) {
        TopicId id = mark == null || !applies() ? planned.topic() : topicId(mark.call(), planned.topic());
        return new Command.CreateTopic(id, planned.name(), planned.internal(), planned.config(), planned.replicas());
    }

    /** The permission to create a topic does not include that to read its later settings. */
    boolean isAsCreatedByThisCall(Topic topic) {
        return mark != null
                && topic.version() == topic.createdIndex()
                && topicId(mark.call(), topic.id()).equals(topic.id());
    }

    /** The first half stays random, so that a client can neither choose nor reuse an id. */
    static TopicId topicId(UUID call, TopicId random) {
        long high = random.value().getMostSignificantBits();
        long hash =
                ByteBuffer.wrap(HashFunction.SHA_256.hash(call + "/" + high)).getLong();
        // The first two bits are the variant of a UUID.
        return new TopicId(new UUID(high, Long.MIN_VALUE | (hash >>> 2)));
    }
}

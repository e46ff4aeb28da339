package io.thalweg.broker.rpc.admin;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.codec.TierSourceCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.proto.v1.ErrorReason;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Adds inherited roots to the creation of a topic, after every active broker has read from their origin. */
record TopicAttachment(TierEnabler tiering, ByteString encodedSource) implements TopicChanges.Creation {

    @Override
    public CompletableFuture<Command> command(ClusterImage image, Command.CreateTopic planned) {
        TierSource source;
        try {
            source = TierSourceCodec.decode(encodedSource.toByteArray())
                    .atLevel(image.counters().featureLevel());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(
                    new RejectedException(Failure.invalid(String.valueOf(e.getMessage()))));
        }
        // A command that would be rejected needs no probe.
        Command trial = new TierChange.Attach(planned, source).command();
        if (CommandApply.apply(image, trial, image.index() + 1).reply() instanceof CommandReply.Rejected rejected) {
            return CompletableFuture.failedFuture(new RejectedException(Replies.failure(rejected)));
        }
        return locate(image, source)
                .thenApply(location -> new TierChange.Attach(
                                planned, new TierSource(location, source.tierId(), source.logs()))
                        .command());
    }

    /** The caller may reach the cluster's own bucket through another endpoint than the brokers do. */
    private CompletableFuture<TierLocation> locate(ClusterImage image, TierSource source) {
        Tiering own = Objects.requireNonNull(image.tiering());
        return own.id().equals(source.tierId())
                        || own.location().place().equals(source.location().place())
                ? probe(image, source, own.location())
                        .exceptionallyCompose(failure -> probe(image, source, source.location()))
                : probe(image, source, source.location());
    }

    private CompletableFuture<TierLocation> probe(ClusterImage image, TierSource source, TierLocation requested) {
        TierLocation location;
        try {
            boolean own =
                    requested.equals(Objects.requireNonNull(image.tiering()).location());
            location = own ? requested : tiering.resolver().apply(requested);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new RejectedException(
                    Failure.of(ErrorReason.ERROR_REASON_INVALID_CONFIG, String.valueOf(e.getMessage()))));
        }
        List<TierSource.Log> sample =
                source.logs().stream()
                        .max(Comparator.comparingInt(
                                log -> log.root().inheritance().origins().size()))
                        .stream()
                        .toList();
        List<Broker> active = image.brokers().stream().filter(Broker::active).toList();
        return tiering.probes()
                .checkReads(new TierSource(location, source.tierId(), sample), active)
                .thenApply(checked -> location);
    }
}

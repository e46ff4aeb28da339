package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.StoredResponses;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.broker.tier.OwnerMarks;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.CallResult;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.AlterTieringRequest;
import io.thalweg.proto.v1.DescribeTieringResponse;
import io.thalweg.proto.v1.EnableTieringRequest;
import io.thalweg.proto.v1.EnableTieringResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Enables or moves the tier after every active broker has tested the location. Thread-safe, never blocks.
 *
 * @param resolver returns the canonical location with this broker's defaults; throws {@code IllegalArgumentException}
 */
public record TierEnabler(
        TierProbes probes, UnaryOperator<TierLocation> resolver, Supplier<UUID> ids, LongSupplier wallMillis) {
    private static final int MAX_NAMED_TOPICS = 10;

    CompletableFuture<EnableTieringResponse> enable(
            EnableTieringRequest request, FreshImages images, MetadataChanges proposals) {
        return images.next()
                .thenCompose(before -> propose(before, request, proposals)
                        // A concurrent call may have won, so the tier id is read from the image.
                        .thenCompose(index -> images.next()
                                .exceptionallyCompose(MetadataChanges::unconfirmed)
                                .thenApply(after -> response(before, after, index))));
    }

    /** The response to a retry of {@link #enable}. */
    static EnableTieringResponse repeat(CallResult stored, ClusterImage image) {
        return response(image, image, stored.index()).toBuilder()
                .mergeFrom(StoredResponses.decode(stored, EnableTieringResponse.getDefaultInstance()))
                .build();
    }

    CompletableFuture<DescribeTieringResponse> alter(
            AlterTieringRequest request, FreshImages images, MetadataChanges proposals) {
        return images.next()
                .thenCompose(image -> switch (request.getChangeCase()) {
                    case BACKUP ->
                        propose(
                                image,
                                new TierChange.SetBackup(request.getBackup()),
                                CompletableFuture::allOf,
                                proposals);
                    case MOVE ->
                        locate(request.getMove(), request.getEnvPrefix(), image)
                                .thenCompose(target -> propose(
                                        image,
                                        new TierChange.Move(target),
                                        () -> prepare(image, request.getMove(), target, images),
                                        proposals));
                    case CHANGE_NOT_SET ->
                        TierEnabler.<Long>invalid("The request has no change that this broker knows.");
                })
                .thenCompose(index -> images.next().exceptionallyCompose(MetadataChanges::unconfirmed))
                .thenApply(this::describe);
    }

    DescribeTieringResponse describe(ClusterImage image) {
        var response = DescribeTieringResponse.newBuilder()
                .setNowMillis(wallMillis.getAsLong())
                .setMetadataIndex(image.index());
        Tiering tiering = image.tiering();
        if (tiering == null) {
            return response.build();
        }
        if (tiering.move() != null) {
            TierLocation next = Objects.requireNonNullElse(tiering.target(), tiering.location());
            response.setNextLocation(next.place()).setNextEndpoint(next.endpoint());
        }
        BackupState.Writer writer = tiering.backup().writer();
        return response.setLocation(tiering.location().place())
                .setEndpoint(tiering.location().endpoint())
                .setTierId(tiering.id().toString())
                .setBackupEnabled(tiering.backsUp())
                .setBackupWriter(writer.term().isEmpty() ? 0 : writer.broker())
                .setCutMillis(tiering.backup().cut().timeMillis())
                .build();
    }

    private CompletableFuture<Void> prepare(
            ClusterImage image, EnableTieringRequest request, TierLocation target, FreshImages images) {
        Tiering tiering = Objects.requireNonNull(image.tiering());
        if (target.equals(tiering.location()) || target.equals(tiering.target())) {
            return CompletableFuture.allOf();
        }
        if (target.endpoint().equals(tiering.location().endpoint())
                && target.place().startsWith(tiering.location().place() + "/")) {
            return invalid("The new location is inside the old one, and would be deleted with it. Choose another.");
        }
        String current = tiering.location().endpoint();
        // The default may be AWS, which must not receive the credentials of another server by mistake.
        if (request.getEndpoint().isEmpty()
                && !List.of("", current).contains(target.endpoint())
                && !current.isEmpty()
                && !current.contains(".amazonaws.com")) {
            return invalid("The tier is at " + current + ". Specify the new location's server with --s3-endpoint.");
        }
        String id = tiering.id().toString();
        List<String> heartbeats = new CopyOnWriteArrayList<>();
        return check(image, target)
                .thenCompose(
                        checked -> probes.run(target, store -> heartbeats.addAll(OwnerMarks.heartbeats(store, id))))
                // The target may be the same bucket, so the image must be newer than the listing.
                .thenCompose(listed -> images.next())
                .thenCompose(fresh -> probes.run(target, store -> {
                    if (new OwnerMarks(store, fresh, heartbeats).foreignObject() != null) {
                        throw new TierFailure(
                                TierFailure.Kind.DENIED,
                                "another cluster with a copy of these disks has moved its tier there");
                    }
                    new MoveMarks(store, id).prepare(tiering.location());
                }));
    }

    private CompletableFuture<Void> check(ClusterImage image, TierLocation location) {
        return probes.check(
                location,
                image.brokers().stream().filter(Broker::active).toList(),
                ids.get().getLeastSignificantBits());
    }

    private CompletableFuture<Long> propose(
            ClusterImage image, EnableTieringRequest request, MetadataChanges proposals) {
        var response = EnableTieringResponse.newBuilder().setChanged(image.tiering() == null);
        MetadataChanges proposer = proposals.responding(response.build());
        return locate(request, "", image)
                .thenCompose(location -> propose(
                        image, new TierChange.Enable(location, ids.get()), () -> check(image, location), proposer));
    }

    private static CompletableFuture<Long> propose(
            ClusterImage image, TierChange change, Supplier<CompletableFuture<Void>> probe, MetadataChanges proposals) {
        Command command = change.command();
        // A command that would be rejected needs no probe.
        if (CommandApply.apply(image, command, image.index() + 1).reply() instanceof CommandReply.Rejected rejected) {
            return CompletableFuture.failedFuture(new RejectedException(Replies.failure(rejected)));
        }
        return probe.get().thenCompose(checked -> proposals.accepted(command, false));
    }

    /** In a repeated call, an omitted option is the stored one, whatever this broker's defaults are. */
    private CompletableFuture<TierLocation> locate(EnableTieringRequest request, String envPrefix, ClusterImage image) {
        Tiering tiering = image.tiering();
        try {
            var requested =
                    new TierLocation(request.getLocation(), request.getEndpoint(), request.getRegion(), envPrefix);
            Stream<TierLocation> known = tiering == null
                    ? Stream.of()
                    : Stream.concat(Stream.ofNullable(tiering.target()), Stream.of(tiering.location()));
            // If both locations match, only the complete current one cancels a move.
            if (tiering != null && requested.equals(tiering.location())) {
                return CompletableFuture.completedFuture(requested);
            }
            return CompletableFuture.completedFuture(known.filter(stored -> matches(stored, requested))
                    .findFirst()
                    .orElseGet(() -> resolver.apply(requested)));
        } catch (IllegalArgumentException e) {
            return invalid(String.valueOf(e.getMessage()));
        }
    }

    private static boolean matches(TierLocation stored, TierLocation requested) {
        return List.of(stored.place(), stored.place() + "/").contains(requested.place())
                && List.of(stored.endpoint(), "").contains(requested.endpoint())
                && List.of(stored.region(), "").contains(requested.region())
                && List.of(stored.envPrefix(), "").contains(requested.envPrefix());
    }

    private static <T> CompletableFuture<T> invalid(String message) {
        return CompletableFuture.failedFuture(new RejectedException(Failure.invalid(message)));
    }

    private static EnableTieringResponse response(ClusterImage before, ClusterImage after, long index) {
        Tiering tiering = Objects.requireNonNull(after.tiering());
        return EnableTieringResponse.newBuilder()
                .setLocation(tiering.location().place())
                .setEndpoint(tiering.location().endpoint())
                .setTierId(tiering.id().toString())
                .setChanged(before.tiering() == null)
                .addAllWarnings(warnings(before))
                .setMetadataIndex(index)
                .build();
    }

    private static List<String> warnings(ClusterImage image) {
        List<String> warnings = new ArrayList<>();
        image.brokers().stream()
                .filter(broker -> !broker.active())
                .forEach(broker -> warnings.add("Broker " + broker.id()
                        + " is down and was not checked. Enable tiering again when it is back, to test its access."));
        List<String> excluded = image.topics().stream()
                .filter(topic ->
                        topic.supportsTiering() && !topic.config().tier().uploads())
                .map(Topic::name)
                .sorted()
                .toList();
        if (!excluded.isEmpty()) {
            int named = Math.min(excluded.size(), MAX_NAMED_TOPICS);
            warnings.add("These topics are not tiered, because they have " + TierConfig.ENABLE + "=false, "
                    + TierConfig.COPY_DISABLE + "=true or " + TopicConfig.BACKUP_ENABLE + "=false: "
                    + String.join(", ", excluded.subList(0, named))
                    + (named < excluded.size() ? " and " + (excluded.size() - named) + " more." : "."));
        }
        return warnings;
    }
}

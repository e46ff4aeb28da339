package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.EnableTieringRequest;
import io.thalweg.proto.v1.EnableTieringResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Enables tiering after every active broker has tested the location. Thread-safe, never blocks.
 *
 * @param resolver returns the canonical location with this broker's defaults; throws {@code IllegalArgumentException}
 */
public record TierEnabler(TierProbes probes, UnaryOperator<TierLocation> resolver, Supplier<UUID> ids) {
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

    private CompletableFuture<Long> propose(
            ClusterImage image, EnableTieringRequest request, MetadataChanges proposals) {
        TierLocation location;
        try {
            location = locate(request, image.tiering());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(
                    new RejectedException(Failure.invalid(String.valueOf(e.getMessage()))));
        }
        UUID id = ids.get();
        Command command = new TierChange.Enable(location, id).command();
        // The trial also keeps the probe and the command from brokers of an older release.
        if (CommandApply.apply(image, command, image.index() + 1).reply() instanceof CommandReply.Rejected rejected) {
            return CompletableFuture.failedFuture(new RejectedException(Replies.failure(rejected)));
        }
        List<Broker> active = image.brokers().stream().filter(Broker::active).toList();
        return probes.check(location, active, id.getLeastSignificantBits())
                .thenCompose(checked -> proposals.accepted(command, false));
    }

    /** In a repeated call, an omitted endpoint or region is the stored one, whatever this broker's defaults are. */
    private TierLocation locate(EnableTieringRequest request, @Nullable Tiering tiering) {
        var requested = new TierLocation(request.getLocation(), request.getEndpoint(), request.getRegion());
        if (tiering != null) {
            TierLocation stored = tiering.location();
            if (List.of(stored.place(), stored.place() + "/").contains(requested.place())
                    && List.of(stored.endpoint(), "").contains(requested.endpoint())
                    && List.of(stored.region(), "").contains(requested.region())) {
                return stored;
            }
        }
        return resolver.apply(requested);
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
            warnings.add("These topics are not uploaded, because they have " + TierConfig.ENABLE + "=false or "
                    + TierConfig.COPY_DISABLE + "=true: " + String.join(", ", excluded.subList(0, named))
                    + (named < excluded.size() ? " and " + (excluded.size() - named) + " more." : "."));
        }
        return warnings;
    }
}

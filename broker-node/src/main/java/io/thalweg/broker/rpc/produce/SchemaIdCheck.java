package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.SchemaIds;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.schema.SchemaGuids;
import io.thalweg.metadata.codec.SchemaExport;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.SchemaValidation;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.proto.v1.ErrorReason;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a topic's {@link SchemaValidation}. A producer may have registered its schema through another broker a moment
 * ago, so an unknown id is rejected only with an image that is newer than the batch. Thread-safe, never blocks.
 */
public final class SchemaIdCheck {

    /** The detail of a failure that has the index of the invalid record. */
    public static final String RECORD_INDEX = "recordIndex";

    /** Short, because the writer's later batches also wait. */
    private static final long REFRESH_TIMEOUT_MILLIS = 1_000;

    /** @param needsRefresh whether a newer image could accept the batch; the failure is then retriable */
    record Problem(Failure failure, boolean needsRefresh) {}

    private record Refresh(long number, CompletableFuture<Boolean> succeeded) {}

    /** The GUIDs of one revision of a subject. */
    private record Guids(long revision, Map<UUID, Integer> ids) {}

    private final Map<String, Guids> guidsBySubject = new ConcurrentHashMap<>();
    private final ImageView view;
    private final Supplier<CompletableFuture<ClusterImage>> freshImages;
    private final AtomicReference<Refresh> latest =
            new AtomicReference<>(new Refresh(0, CompletableFuture.completedFuture(false)));

    /** @param freshImages completes when the view has every change that was committed before the call */
    public SchemaIdCheck(ImageView view, Supplier<CompletableFuture<ClusterImage>> freshImages) {
        this.view = view;
        this.freshImages = freshImages;
    }

    /** The number of refreshes that have begun. */
    long refreshes() {
        return Objects.requireNonNull(latest.get()).number();
    }

    /**
     * Completes with whether the view has caught up with the moment at which {@link #refreshes} returned the argument.
     * All batches that are waiting share one refresh, so their delays do not add up.
     */
    CompletableFuture<Boolean> refreshAfter(long refreshes) {
        Refresh own = new Refresh(refreshes + 1, new CompletableFuture<>());
        Refresh shared = latest.updateAndGet(last -> last.number() > refreshes ? last : own);
        if (shared.equals(own)) {
            freshImages.get().whenComplete((image, problem) -> own.succeeded().complete(problem == null));
            own.succeeded().completeOnTimeout(false, REFRESH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        }
        return shared.succeeded();
    }

    /** Returns null if the topic accepts the batch. Decompresses the batch if necessary. */
    @Nullable
    Problem check(Topic topic, RecordBatch batch) {
        return inspect(topic, batch, false, false);
    }

    /**
     * Checks again after a refresh. Only this check computes GUIDs, which can take too long for a request thread.
     *
     * @param refreshed whether a refresh has succeeded that began after the batch arrived
     */
    @Nullable
    Problem recheck(Topic topic, RecordBatch batch, boolean refreshed) {
        return inspect(topic, batch, refreshed, true);
    }

    private @Nullable Problem inspect(Topic topic, RecordBatch batch, boolean refreshed, boolean mayHash) {
        SchemaValidation validation = topic.config().schemaValidation();
        try {
            SchemaIds.Violation violation = SchemaIds.firstViolation(
                    batch,
                    validation.keys() ? idsOf(topic.name() + "-key", mayHash) : null,
                    validation.values() ? idsOf(topic.name() + "-value", mayHash) : null);
            return violation == null ? null : describe(topic, violation, refreshed);
        } catch (MalformedBatchException e) {
            return new Problem(Failure.invalid("The schema ids of the batch cannot be read: " + e.getMessage()), false);
        }
    }

    private SchemaIds.Accepted idsOf(String subject, boolean mayHash) {
        var schemas = view.image().schemas();
        return new SchemaIds.Accepted(
                id -> schemas.hasId(subject, id),
                guid -> {
                    Guids known = guidsBySubject.get(subject);
                    if (mayHash
                            && (known == null
                                    || known.revision()
                                            != schemas.subject(subject).revision())) {
                        known = hash(schemas, subject);
                    }
                    Integer computed = known == null ? null : known.ids().get(guid);
                    return computed != null
                            ? computed
                            : schemas.idsOfSourceGuid(guid)
                                    .filter(id -> schemas.hasId(subject, id))
                                    .findFirst()
                                    .orElse(SchemaIds.NONE);
                },
                id -> Objects.requireNonNull(schemas.schema(id)).type() == SchemaType.AVRO);
    }

    private Guids hash(SchemaImage schemas, String subject) {
        var guids = new Guids(schemas.subject(subject).revision(), new HashMap<>());
        schemas.versions(subject)
                .forEach(version -> guids.ids()
                        .put(
                                SchemaGuids.of(SchemaExport.version(schemas, version, true)
                                        .getSchema()),
                                version.id()));
        guidsBySubject
                .keySet()
                .removeIf(name -> schemas.versions(name).findAny().isEmpty());
        guidsBySubject.put(subject, guids);
        return guids;
    }

    private static Problem describe(Topic topic, SchemaIds.Violation violation, boolean refreshed) {
        String part = violation.inKey() ? "key" : "value";
        String subject = topic.name() + "-" + part;
        boolean hasId = violation.id() != null;
        if (hasId && !refreshed) {
            String message = "The broker cannot confirm that subject " + subject + " has schema id " + violation.id()
                    + ", because the metadata quorum does not respond; send the batch again later.";
            // Producers of every release and protocol retry this reason.
            return new Problem(Failure.of(ErrorReason.ERROR_REASON_OVERLOADED, message), true);
        }
        String cause = hasId
                ? "has schema id " + violation.id() + ", which is not in subject " + subject
                        + ". Register the schema there."
                : "has no schema id. Use a serializer that registers its schema in subject " + subject + ".";
        String message = "The topic has " + part + ".schema.validation=id, but the " + part + " of record "
                + violation.index() + " of the batch " + cause;
        var details = Map.of(RECORD_INDEX, Integer.toString(violation.index()), "subject", subject);
        return new Problem(new Failure(ErrorReason.ERROR_REASON_INVALID_REQUEST, message, details), false);
    }
}

package io.thalweg.broker.rpc.schema;

import static io.thalweg.broker.rpc.schema.SchemaRequests.rejected;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.schema.SchemaChecker;
import io.thalweg.broker.schema.SchemaPool;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.SchemaEdit;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.SchemaLimits;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.ImportSchemasRequest;
import io.thalweg.proto.v1.ImportSchemasResponse;
import io.thalweg.proto.v1.SchemaVersion;
import io.thalweg.proto.v1.SubjectSummary;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Turns an import request into a change. Each version is parsed in its own task, one after the other. */
final class ImportPlan {
    private static final int MAX_REQUEST_BYTES = 768 << 10;

    private final ImportSchemasRequest request;

    /** The registry with the versions so far, which later ones may reference. */
    private final SchemaEdit preview;

    private final Map<Integer, StoredSchema> schemas = new HashMap<>();
    private final List<SubjectVersion> versions = new ArrayList<>();
    private final ImportSchemasResponse.Builder response =
            ImportSchemasResponse.newBuilder().setKnowsExtras(true);

    private ImportPlan(ImportSchemasRequest request, SchemaImage image) {
        this.request = request;
        this.preview = new SchemaEdit(image);
    }

    static CompletableFuture<ImportPlan> of(ImportSchemasRequest request, SchemaImage image, SchemaPool pool) {
        if (Math.max(request.getVersionsCount(), request.getSubjectsCount()) > SchemaLimits.MAX_IMPORT_ENTRIES
                || request.getSerializedSize() > MAX_REQUEST_BYTES) {
            throw rejected(Failure.invalid("An import may have %d versions, as many subjects, and %d bytes. Split it."
                    .formatted(SchemaLimits.MAX_IMPORT_ENTRIES, MAX_REQUEST_BYTES)));
        }
        CompletableFuture<ImportPlan> result = completedFuture(new ImportPlan(request, image));
        for (SchemaVersion version : request.getVersionsList()) {
            result = result.thenCompose(plan -> pool.submit(checker -> plan.add(version, checker)));
        }
        return result;
    }

    private ImportPlan add(SchemaVersion message, SchemaChecker checker) {
        SchemaRequests.checkSubject(message.getSubject());
        SchemaImage image = preview.image(0);
        var version = new SubjectVersion(
                message.getSubject(),
                message.getVersion(),
                message.getId(),
                message.getDeleted(),
                image.lastSequence() + 1);
        Candidate candidate = new Candidate(image, checker, message.getSchema());
        StoredSchema known = image.schema(version.id());
        StoredSchema schema = known != null && candidate.isVerbatim(known) ? known : parse(candidate, version);
        schema = withExtras(schema, message);
        SubjectVersion present = image.version(version.subject(), version.number());
        StoredSchema earlier = schemas.putIfAbsent(version.id(), schema);
        if (earlier != null && !earlier.hash().equals(schema.hash())) {
            throw rejected(SchemaError.NOT_PERMITTED, "The import gives the id " + version.id() + " to two schemas.");
        }
        versions.add(version);
        if (present == null) {
            preview.add(version.id(), schema);
            preview.add(version);
            response.setAdded(response.getAdded() + 1);
        }
        return this;
    }

    private static StoredSchema withExtras(StoredSchema schema, SchemaVersion message) {
        return SchemaGuids.attach(
                message.getGuid(), message.getCountingWriters() ? schema.withCountingWriters() : schema);
    }

    /** Other registries accept some schemas that our libraries reject. Their records must remain readable. */
    private StoredSchema parse(Candidate candidate, SubjectVersion version) {
        try {
            return candidate.imported();
        } catch (SchemaException e) {
            if (e.kind() != SchemaException.Kind.INVALID) {
                throw new SchemaException(e.kind(), "Cannot import " + version.describe() + ". " + e.getMessage());
            }
            response.addWarnings("Imported " + version.describe() + ", but cannot check other schemas against it: "
                    + e.getMessage());
            return candidate.unparsed();
        }
    }

    SchemaChange change() {
        List<Subject> subjects = new ArrayList<>();
        for (SubjectSummary each : request.getSubjectsList()) {
            if (!each.getSubject().equals(Subject.GLOBAL)) {
                SchemaRequests.checkSubject(each.getSubject());
            }
            subjects.add(new Subject(
                    each.getSubject(),
                    SchemaRequests.config(each.getCompatibility(), each.getMode())
                            .withNormalize(each.hasNormalize() ? each.getNormalize() : null),
                    each.getHighestVersion(),
                    0));
        }
        return new SchemaChange.Import(
                schemas,
                versions,
                subjects,
                request.getHighestId(),
                request.getUndelete(),
                request.hasReleaseId() ? request.getReleaseId() : null);
    }

    ImportSchemasResponse response() {
        return response.build();
    }
}

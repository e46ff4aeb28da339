package io.thalweg.broker.rpc.schema;

import static io.thalweg.broker.rpc.schema.SchemaRequests.rejected;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.schema.SchemaChecker;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.apply.SchemaRejections;
import io.thalweg.metadata.codec.SchemaExport;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.AlterSchemaConfigRequest;
import io.thalweg.proto.v1.DeleteSchemasRequest;
import io.thalweg.proto.v1.DeleteSchemasResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.RegisterSchemaRequest;
import io.thalweg.proto.v1.SchemaConfigResponse;
import io.thalweg.proto.v1.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a request against one image, and returns the change to propose. The state machine has the other rules. */
final class SchemaPlans {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaPlans.class);
    /**
     * @param change null if the request is already fulfilled
     * @param response reads the response from an image that contains the change
     */
    record Plan<A>(@Nullable SchemaChange change, Function<SchemaImage, A> response) {}

    private final Caller caller;
    private final SchemaImage image;

    SchemaPlans(Caller caller, SchemaImage image) {
        this.caller = caller;
        this.image = image;
    }

    Plan<SchemaVersion> register(RegisterSchemaRequest request, SchemaChecker checker) {
        String name = request.getSubject();
        SchemaRequests.checkSubject(name);
        var access = new SubjectAccess(caller, image);
        Candidate candidate = new Candidate(access, checker, request.getSchema());
        Optional<SubjectVersion> existing = existing(request, candidate)
                .filter(each -> !request.hasId() || each.id() == request.getId())
                .filter(each -> request.getVersion() <= 0 || each.number() == request.getVersion());
        access.requireUnlessReferenced(Operation.WRITE, name, existing.stream());
        if (existing.isPresent() && !addsGuid(request, existing.get())) {
            return new Plan<>(null, after -> SchemaExport.version(image, existing.get(), true));
        }
        if (request.hasId()) {
            return registerWithId(request, candidate);
        }
        Subject subject = image.subject(name);
        if (request.getVersion() > 0 && request.getVersion() != subject.highestVersion() + 1) {
            throw rejected(
                    SchemaError.INVALID_SCHEMA,
                    "The next version of subject '%s' is %d, not %d."
                            .formatted(name, subject.highestVersion() + 1, request.getVersion()));
        }
        SchemaConfig.Compatibility level = image.compatibility(name);
        StoredSchema schema = candidate.stored(request.getNormalize(), image.normalizes(name));
        if (image.mode(name) != SchemaConfig.Mode.READWRITE) {
            throw rejected(Replies.failure(SchemaRejections.wrongMode(image, name)));
        }
        List<String> problems = candidate.problems(name);
        if (!problems.isEmpty()) {
            throw rejected(
                    SchemaError.INCOMPATIBLE,
                    "The schema is incompatible with subject '%s' (level %s): %s"
                            .formatted(name, level, String.join("; ", problems)));
        }
        return new Plan<>(
                new SchemaChange.Register(name, subject.revision(), image.loggedCompatibility(name), schema),
                after -> added(after, after.find(name, schema.hash()).orElse(null)));
    }

    private boolean addsGuid(RegisterSchemaRequest request, SubjectVersion version) {
        StoredSchema schema = image.schema(version);
        return request.hasId() && !SchemaGuids.attach(request.getGuid(), schema).equals(schema);
    }

    private Optional<SubjectVersion> existing(RegisterSchemaRequest request, Candidate candidate) {
        if (request.hasId() && candidate.parseError() != null) {
            return Optional.empty();
        }
        String name = request.getSubject();
        EqualVersions equal = candidate.in(name, request.getMatchEqual(), false);
        return equal.find(request.getNormalize())
                .or(() -> equal.reorderedJson()
                        .filter(version -> image.mode(name) != SchemaConfig.Mode.READWRITE
                                || !candidate.problems(name).isEmpty()));
    }

    private Plan<SchemaVersion> registerWithId(RegisterSchemaRequest request, Candidate candidate) {
        String name = request.getSubject();
        SubjectAccess.require(caller, Right.cluster(Operation.ALTER));
        if (image.mode(name) != SchemaConfig.Mode.IMPORT) {
            throw rejected(
                    SchemaError.NOT_PERMITTED,
                    "Subject '" + name + "' is not in the mode IMPORT, so a request cannot choose the id.");
        }
        int id = request.getId();
        int number = request.getVersion() > 0
                ? request.getVersion()
                : image.newestFirst(name, false)
                        .filter(each -> each.id() == id)
                        .map(SubjectVersion::number)
                        .findFirst()
                        .orElse(image.subject(name).highestVersion() + 1);
        SubjectVersion present = image.version(name, number);
        boolean undeletes = present != null && present.deleted();
        StoredSchema schema = SchemaGuids.attach(request.getGuid(), imported(request, candidate));
        return new Plan<>(
                new SchemaChange.Import(
                        Map.of(id, schema),
                        List.of(new SubjectVersion(name, number, id, false, 0)),
                        List.of(),
                        0,
                        undeletes),
                after -> added(after, after.version(name, number)));
    }

    /** Other registries accept some schemas that our libraries reject. Their records must remain readable. */
    private StoredSchema imported(RegisterSchemaRequest request, Candidate candidate) {
        StoredSchema known = image.schema(request.getId());
        if (known != null && candidate.isVerbatim(known)) {
            return known;
        }
        SchemaException error = candidate.parseError();
        if (error != null) {
            LOG.warn(
                    "Importing schema {}, but cannot check other schemas against it: {}",
                    request.getId(),
                    String.valueOf(error.getMessage()).replaceAll("\\p{Cntrl}", " "));
            return candidate.unparsed();
        }
        return request.getNormalize() ? candidate.stored(true) : candidate.imported();
    }

    private static SchemaVersion added(SchemaImage after, @Nullable SubjectVersion version) {
        if (version == null) {
            throw rejected(Failure.of(
                    ErrorReason.ERROR_REASON_TIMED_OUT,
                    "The schema was registered, and deleted at once. Retry the request."));
        }
        return SchemaExport.version(after, version, true);
    }

    /** With {@code retry}, an earlier attempt of the call may have made the deletion. */
    Plan<DeleteSchemasResponse> delete(DeleteSchemasRequest request, boolean retry) {
        String name = request.getSubject();
        int number = request.getVersion();
        boolean all = number == SchemaChange.Delete.ALL;
        boolean permanent = request.getPermanent();
        var response = DeleteSchemasResponse.newBuilder();
        if (retry && number == SchemaRequests.LATEST) {
            throw rejected(
                    SchemaError.INVALID_VERSION,
                    "An earlier attempt may have deleted the latest version. List the versions, and delete by number.");
        }
        if (retry && permanent && image.versions(name).noneMatch(each -> all || each.number() == number)) {
            return new Plan<>(
                    null,
                    after -> response.addAllVersions(all ? List.of() : List.of(number))
                            .build());
        }
        SchemaRequests.latest(image, name, true);
        List<SubjectVersion> selected = all
                ? image.versions(name).toList()
                : List.of(SchemaRequests.version(image, name, number, permanent || number != SchemaRequests.LATEST));
        List<SubjectVersion> affected =
                selected.stream().filter(each -> permanent || !each.deleted()).toList();
        if (affected.isEmpty() && !retry) {
            throw rejected(
                    all ? SchemaError.SUBJECT_SOFT_DELETED : SchemaError.VERSION_SOFT_DELETED,
                    (all ? "Subject '" : "Version " + number + " of subject '") + name
                            + "' is already soft-deleted. Only a permanent deletion removes it.");
        }
        (affected.isEmpty() ? selected : affected).forEach(each -> response.addVersions(each.number()));
        return new Plan<>(
                new SchemaChange.Delete(
                        name,
                        image.subject(name).revision(),
                        all ? number : selected.get(0).number(),
                        permanent),
                after -> response.build());
    }

    private static @Nullable Boolean normalize(String value) {
        return switch (value) {
            case "" -> null;
            case "true" -> true;
            case "false" -> false;
            default ->
                throw rejected(SchemaError.INVALID_COMPATIBILITY, "The setting 'normalize' must be true or false.");
        };
    }

    Plan<SchemaConfigResponse> configure(AlterSchemaConfigRequest request) {
        String name = request.getSubject();
        boolean global = name.equals(Subject.GLOBAL);
        if (!global) {
            SchemaRequests.checkSubject(name);
        }
        Subject subject = image.subject(name);
        SchemaConfig config = SchemaRequests.config(
                        request.hasCompatibility()
                                ? request.getCompatibility()
                                : subject.config().compatibilityName(),
                        request.hasMode() ? request.getMode() : subject.config().modeName())
                .withNormalize(
                        request.hasNormalize()
                                ? normalize(request.getNormalize())
                                : subject.config().normalize());
        boolean importing = image.mode(name) == SchemaConfig.Mode.IMPORT;
        boolean starts = !importing && config.mode() == SchemaConfig.Mode.IMPORT;
        // A subject that leaves an import would take ids that the import still needs.
        if (starts || (importing && request.hasMode())) {
            SubjectAccess.require(caller, Right.cluster(Operation.ALTER));
        }
        if (starts
                && !request.getForce()
                && (global ? image.createdAfter(0) : image.versions(name)).anyMatch(each -> !each.deleted())) {
            throw rejected(
                    SchemaError.NOT_PERMITTED,
                    "Versions exist, and imported ones may conflict with them. Use force to set the mode IMPORT anyway.");
        }
        return new Plan<>(
                new SchemaChange.Configure(name, subject.revision(), config),
                after -> new SchemaReads(caller, after).config(name));
    }
}

package io.thalweg.broker.rpc.schema;

import static io.thalweg.broker.rpc.schema.SchemaRequests.rejected;
import static java.util.Objects.requireNonNull;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.schema.SchemaChecker;
import io.thalweg.broker.schema.protobuf.SerializedForm;
import io.thalweg.metadata.codec.SchemaExport;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.SchemaEdit;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.CheckSchemaRequest;
import io.thalweg.proto.v1.CheckSchemaResponse;
import io.thalweg.proto.v1.FindSchemaRequest;
import io.thalweg.proto.v1.GetSchemaRequest;
import io.thalweg.proto.v1.GetSchemaResponse;
import io.thalweg.proto.v1.ListSchemasRequest;
import io.thalweg.proto.v1.ListSchemasResponse;
import io.thalweg.proto.v1.ListSubjectsRequest;
import io.thalweg.proto.v1.ListSubjectsResponse;
import io.thalweg.proto.v1.SchemaConfigResponse;
import io.thalweg.proto.v1.SchemaReference;
import io.thalweg.proto.v1.SchemaVersion;
import io.thalweg.proto.v1.SubjectSummary;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the responses of the reading calls from one image. For one call. */
final class SchemaReads {
    /** Leaves room for the schema itself within gRPC's default limit of 4 MiB. */
    private static final int MAX_DEPENDENCY_BYTES = 3 << 20;

    private final SchemaImage image;
    private final SubjectAccess access;
    private int dependencyBytes;

    SchemaReads(Caller caller, SchemaImage image) {
        this.image = image;
        this.access = new SubjectAccess(caller, image);
    }

    GetSchemaResponse get(GetSchemaRequest request) {
        var response = GetSchemaResponse.newBuilder();
        SubjectVersion version;
        if (request.hasId()) {
            version = access.requireId(request.getId());
            response.setVersion(
                    message(version).toBuilder().clearSubject().clearVersion().clearDeleted());
        } else {
            access.requireVersion(request.getSubject(), request.getVersion());
            version = SchemaRequests.version(
                    image, request.getSubject(), request.getVersion(), request.getIncludeDeleted());
            response.setVersion(message(version));
        }
        if (request.getIncludeDependencies()) {
            addDependencies(version, new HashSet<>(), response);
        }
        return response.setMixedWriters(Candidate.hasMixedWriters(image.schema(version)))
                .build();
    }

    int idOf(String guid, SchemaGuids guids) {
        List<Integer> ids;
        try {
            ids = guids.ids(image, UUID.fromString(guid));
        } catch (IllegalArgumentException malformed) {
            ids = List.of();
        }
        return Stream.concat(ids.stream().filter(access::mayRead), ids.stream())
                .findFirst()
                .orElseThrow(() -> rejected(SchemaError.SCHEMA_NOT_FOUND, "No schema has this GUID."));
    }

    private void addDependencies(SubjectVersion version, Set<Long> seen, GetSchemaResponse.Builder response) {
        for (SchemaLink link : image.schema(version).references()) {
            SubjectVersion target = requireNonNull(image.version(link.subject(), link.version()));
            if (seen.add(target.sequence())) {
                addDependencies(target, seen, response);
                SchemaVersion message = message(target);
                dependencyBytes += message.getSerializedSize();
                if (dependencyBytes > MAX_DEPENDENCY_BYTES) {
                    throw rejected(
                            SchemaError.INVALID_SCHEMA,
                            "The referenced schemas exceed " + MAX_DEPENDENCY_BYTES
                                    + " bytes. Request them one by one.");
                }
                response.addDependencies(message);
            }
        }
    }

    static boolean isProtobuf(SchemaVersion version) {
        return version.getSchema().getType().equals(SchemaType.PROTOBUF.name());
    }

    GetSchemaResponse serialized(GetSchemaResponse texts, SchemaChecker checker) {
        var response = texts.toBuilder().clearDependencies().setVersion(serialized(texts.getVersion(), checker));
        if (texts.getMixedWriters()) {
            var schema = response.getVersionBuilder().getSchemaBuilder();
            schema.setText(SerializedForm.withMixedWriters(schema.getText()));
        }
        texts.getDependenciesList().forEach(each -> response.addDependencies(serialized(each, checker)));
        return response.build();
    }

    private SchemaVersion serialized(SchemaVersion version, SchemaChecker checker) {
        SchemaVersion.Builder result = version.toBuilder();
        if (isProtobuf(version)) {
            result.setGuid(SchemaGuids.served(version))
                    .getSchemaBuilder()
                    .setText(Candidate.parse(image, checker, version.getId()).serialized());
        }
        return result.build();
    }

    SchemaVersion find(FindSchemaRequest request, SchemaChecker checker) {
        String subject = request.getSubject();
        SchemaRequests.latest(image, subject, request.getIncludeDeleted());
        EqualVersions search = new Candidate(access, checker, request.getSchema())
                .in(subject, request.getMatchEqual(), request.getIncludeDeleted());
        Optional<SubjectVersion> equal = search.lookUp(request.getNormalize());
        access.requireUnlessReferenced(Operation.DESCRIBE, subject, equal.stream());
        SchemaVersion found = equal.map(this::message)
                .orElseThrow(() -> rejected(
                        SchemaError.SCHEMA_NOT_FOUND,
                        "Schema not found in subject '" + subject + "'." + search.advice(request.getNormalize())));
        return request.getSerialized() ? serialized(found, checker) : found;
    }

    CheckSchemaResponse check(CheckSchemaRequest request, SchemaChecker checker) {
        String subject = request.getSubject();
        var requested = SchemaRequests.config(request.getCompatibility(), "").compatibility();
        var level = Objects.requireNonNullElse(requested, image.compatibility(subject));
        Candidate candidate = new Candidate(access, checker, request.getSchema());
        EqualVersions equal = candidate.in(subject, request.getMatchEqual(), false);
        boolean registered =
                equal.find(request.getNormalize()).or(equal::reorderedJson).isPresent();
        // A requested level stands for the subject's own.
        List<String> keyProblems = registered || requested != null ? List.of() : candidate.keyProblems(subject);
        List<String> problems;
        if (!keyProblems.isEmpty() && (request.getVersion() == 0 || request.getVersion() == SchemaRequests.LATEST)) {
            problems = keyProblems;
        } else if (request.getVersion() == 0) {
            problems = registered ? List.of() : candidate.problems(subject, level);
        } else if (request.getVersion() == SchemaRequests.LATEST
                && image.newestFirst(subject, false).findAny().isEmpty()) {
            problems = List.of();
        } else {
            problems = candidate.problems(SchemaRequests.version(image, subject, request.getVersion(), false), level);
        }
        return CheckSchemaResponse.newBuilder().addAllProblems(problems).build();
    }

    SchemaConfigResponse config(String subject) {
        SchemaConfig own = image.subject(subject).config();
        var response = SchemaConfigResponse.newBuilder();
        Optional.ofNullable(own.normalize()).ifPresent(response::setNormalize);
        Optional.ofNullable(image.normalize(subject)).ifPresent(response::setEffectiveNormalize);
        return response.setCompatibility(own.compatibilityName())
                .setMode(own.modeName())
                .setEffectiveCompatibility(image.compatibility(subject).name())
                .setEffectiveMode(image.mode(subject).name())
                .build();
    }

    /** The page token is the first subject of the page. */
    ListSubjectsResponse subjects(ListSubjectsRequest request) {
        Iterator<SubjectSummary> subjects = image.subjectsFrom(
                        request.getPageToken().isEmpty() ? request.getPrefix() : request.getPageToken())
                .takeWhile(each -> each.name().startsWith(request.getPrefix()))
                .filter(each -> !each.name().equals(Subject.GLOBAL) && access.sees(each.name()))
                .map(each -> SchemaExport.summary(image, each))
                .filter(each -> each.getVersions() > 0
                        || (image.versions(each.getSubject()).findAny().isPresent()
                                ? request.getIncludeDeleted()
                                : request.getIncludeEmpty()))
                .iterator();
        return ListSubjectsResponse.newBuilder()
                .addAllSubjects(SchemaExport.page(subjects))
                .setNextPageToken(subjects.hasNext() ? subjects.next().getSubject() : "")
                .build();
    }

    ListSchemasResponse revision() {
        return ListSchemasResponse.newBuilder().setRevision(image.revision()).build();
    }

    /** The page token is SEQUENCE/NUMBER/SUBJECT of the last version of the previous page. */
    ListSchemasResponse versions(ListSchemasRequest request) {
        Predicate<SubjectVersion> wanted = filter(request);
        Iterator<SchemaVersion> versions = scan(request)
                .filter(wanted)
                .map(each -> SchemaExport.version(image, each, request.getIncludeText()))
                .iterator();
        List<SchemaVersion> page = SchemaExport.page(versions);
        var response = ListSchemasResponse.newBuilder()
                .addAllVersions(page)
                .setHighestId(image.highestId())
                .setRevision(image.revision());
        if (request.getCreationOrder() && request.getPageToken().isEmpty()) {
            response.setHasHiddenSubjects(image.subjectsFrom("")
                    .anyMatch(each -> !each.name().equals(Subject.GLOBAL) && !access.sees(each.name())));
        }
        if (versions.hasNext()) {
            SchemaVersion end = page.get(page.size() - 1);
            SubjectVersion last = requireNonNull(image.version(end.getSubject(), end.getVersion()));
            response.setNextPageToken(last.sequence() + "/" + last.number() + "/" + last.subject());
        }
        return response.build();
    }

    private Predicate<SubjectVersion> filter(ListSchemasRequest request) {
        boolean deleted = request.getIncludeDeleted();
        Predicate<SubjectVersion> wanted =
                each -> each.subject().startsWith(request.getPrefix()) && (deleted || !each.deleted());
        if (!request.getSubject().isEmpty()) {
            SchemaRequests.latest(image, request.getSubject(), deleted);
            wanted = wanted.and(each -> each.subject().equals(request.getSubject()));
        }
        if (request.hasId()) {
            access.requireId(request.getId());
            wanted = wanted.and(each -> each.id() == request.getId());
        }
        if (request.hasReferencing()) {
            Set<Integer> ids = referrers(request).collect(Collectors.toSet());
            wanted = wanted.and(each -> ids.contains(each.id()));
        }
        if (request.getLatestOnly()) {
            Map<String, SubjectVersion> latest = new HashMap<>();
            wanted = wanted.and(each -> each.equals(
                    latest.computeIfAbsent(each.subject(), name -> SchemaRequests.latest(image, name, deleted))));
        }
        return wanted.and(each -> request.getCreationOrder() ? access.mayRead(each) : access.sees(each.subject()));
    }

    private Stream<Integer> referrers(ListSchemasRequest request) {
        SchemaReference target = request.getReferencing();
        access.requireVersion(target.getSubject(), target.getVersion());
        return image.referrers(
                SchemaRequests.version(image, target.getSubject(), target.getVersion(), target.getVersion() > 0));
    }

    /** Reads the narrowest index that covers the request, from the page token on. */
    private Stream<SubjectVersion> scan(ListSchemasRequest request) {
        String prefix = request.getSubject().isEmpty() ? request.getPrefix() : request.getSubject();
        SubjectVersion after = position(request.getPageToken().isEmpty() ? "0/0/" + prefix : request.getPageToken());
        if (request.getCreationOrder()) {
            return image.createdAfter(after.sequence());
        }
        if (request.hasId() || request.hasReferencing()) {
            return (request.hasId() ? Stream.of(request.getId()) : referrers(request))
                    .flatMap(image::versionsWithId)
                    .filter(each -> SchemaEdit.BY_NAME.compare(each, after) > 0)
                    .sorted(SchemaEdit.BY_NAME);
        }
        return image.versionsAfter(after.subject(), after.number())
                .takeWhile(each -> each.subject().startsWith(prefix));
    }

    private static SubjectVersion position(String token) {
        String[] parts = token.split("/", 3);
        try {
            return new SubjectVersion(parts[2], Integer.parseInt(parts[1]), 0, false, Long.parseLong(parts[0]));
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            throw rejected(Failure.invalid("page_token must be the next_page_token of a response."));
        }
    }

    private SchemaVersion message(SubjectVersion version) {
        return SchemaExport.version(image, version, true);
    }
}

package io.thalweg.client.internal.rpc;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.ImportedSchemas;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaConfig;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaMode;
import io.thalweg.client.api.schema.SchemaPage;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.RegistryCall;
import io.thalweg.proto.v1.AlterSchemaConfigRequest;
import io.thalweg.proto.v1.CheckSchemaRequest;
import io.thalweg.proto.v1.DeleteSchemasRequest;
import io.thalweg.proto.v1.FindSchemaRequest;
import io.thalweg.proto.v1.GetSchemaConfigRequest;
import io.thalweg.proto.v1.GetSchemaRequest;
import io.thalweg.proto.v1.ImportSchemasRequest;
import io.thalweg.proto.v1.ListSchemasRequest;
import io.thalweg.proto.v1.ListSchemasResponse;
import io.thalweg.proto.v1.ListSubjectsRequest;
import io.thalweg.proto.v1.RegisterSchemaRequest;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The schema registry, on gRPC. Any broker accepts every call. */
record GrpcSchemaAdmin(ClientCore core, Channels channels, boolean matchEqual) implements SchemaAdmin {
    @Override
    public SchemaAdmin matchingEqual() {
        return new GrpcSchemaAdmin(core, channels, true);
    }

    @Override
    public CompletableFuture<SchemaVersion> register(String subject, SchemaDefinition schema) {
        var request = RegisterSchemaRequest.newBuilder()
                .setMatchEqual(matchEqual)
                .setSubject(subject)
                .setSchema(SchemaMapping.toWire(schema));
        return change(SchemaServiceGrpc.getRegisterSchemaMethod(), request.build(), SchemaMapping::toVersion);
    }

    @Override
    public CompletableFuture<SchemaVersion> find(String subject, SchemaDefinition schema) {
        var request = FindSchemaRequest.newBuilder()
                .setMatchEqual(matchEqual)
                .setSubject(subject)
                .setSchema(SchemaMapping.toWire(schema));
        return read(SchemaServiceGrpc.getFindSchemaMethod(), request.build(), SchemaMapping::toVersion);
    }

    @Override
    public CompletableFuture<ResolvedSchema> resolve(int id) {
        var request =
                GetSchemaRequest.newBuilder().setId(id).setSerialized(true).setIncludeDependencies(true);
        return read(
                SchemaServiceGrpc.getGetSchemaMethod(),
                request.build(),
                found -> new ResolvedSchema(
                        id,
                        SchemaMapping.toVersion(found.getVersion()).schema(),
                        SchemaMapping.toVersions(found.getDependenciesList())));
    }

    @Override
    public CompletableFuture<Integer> idOf(UUID guid) {
        var request = GetSchemaRequest.newBuilder().setGuid(guid.toString());
        return read(
                SchemaServiceGrpc.getGetSchemaMethod(),
                request.build(),
                found -> found.getVersion().getId());
    }

    @Override
    public CompletableFuture<SchemaDefinition> get(int id) {
        var request = GetSchemaRequest.newBuilder().setId(id).build();
        return read(
                SchemaServiceGrpc.getGetSchemaMethod(),
                request,
                found -> SchemaMapping.toVersion(found.getVersion()).schema());
    }

    @Override
    public CompletableFuture<SchemaVersion> get(String subject, int version) {
        var request = GetSchemaRequest.newBuilder()
                .setSubject(subject)
                .setVersion(version)
                .build();
        return read(
                SchemaServiceGrpc.getGetSchemaMethod(), request, found -> SchemaMapping.toVersion(found.getVersion()));
    }

    @Override
    public CompletableFuture<List<SchemaVersion>> versions(String subject, boolean includeDeleted) {
        if (subject.isEmpty()) {
            throw new IllegalArgumentException("the subject must not be empty");
        }
        var request = ListSchemasRequest.newBuilder()
                .setSubject(subject)
                .setIncludeDeleted(includeDeleted)
                .setIncludeText(true);
        return versions(request);
    }

    @Override
    public CompletableFuture<List<String>> subjectsOf(int id) {
        return versions(ListSchemasRequest.newBuilder().setId(id).setIncludeDeleted(true))
                .thenApply(all ->
                        all.stream().map(SchemaVersion::subject).distinct().toList());
    }

    private CompletableFuture<List<SchemaVersion>> versions(ListSchemasRequest.Builder request) {
        List<SchemaVersion> all = new ArrayList<>();
        return pages(
                "",
                all,
                token -> read(
                        SchemaServiceGrpc.getListSchemasMethod(),
                        request.setPageToken(token).build(),
                        page -> {
                            all.addAll(SchemaMapping.toVersions(page.getVersionsList()));
                            return page.getNextPageToken();
                        }));
    }

    @Override
    public CompletableFuture<List<SubjectSummary>> subjects(String prefix, boolean includeEmpty) {
        return subjects(prefix, includeEmpty, new HashMap<>());
    }

    /** @param normalize receives the settings of that name */
    private CompletableFuture<List<SubjectSummary>> subjects(
            String prefix, boolean includeEmpty, Map<String, Boolean> normalize) {
        var request = ListSubjectsRequest.newBuilder()
                .setPrefix(prefix)
                .setIncludeDeleted(includeEmpty)
                .setIncludeEmpty(includeEmpty);
        List<SubjectSummary> all = new ArrayList<>();
        return pages(
                "",
                all,
                token -> read(
                        SchemaServiceGrpc.getListSubjectsMethod(),
                        request.setPageToken(token).build(),
                        page -> {
                            for (var each : page.getSubjectsList()) {
                                all.add(SchemaMapping.toSummary(each));
                                if (each.hasNormalize()) {
                                    normalize.put(each.getSubject(), each.getNormalize());
                                }
                            }
                            return page.getNextPageToken();
                        }));
    }

    /** @param addPage adds the page of a token to {@code all}, and returns the next token */
    private static <T> CompletableFuture<List<T>> pages(
            String token, List<T> all, Function<String, CompletableFuture<String>> addPage) {
        return addPage.apply(token)
                .thenCompose(next -> next.isEmpty()
                        ? CompletableFuture.completedFuture(List.copyOf(all))
                        : pages(next, all, addPage));
    }

    @Override
    public CompletableFuture<List<String>> check(
            String subject, SchemaDefinition schema, @Nullable Compatibility level) {
        var request = CheckSchemaRequest.newBuilder()
                .setSubject(subject)
                .setSchema(SchemaMapping.toWire(schema))
                .setCompatibility(SchemaMapping.name(level))
                .build();
        return read(SchemaServiceGrpc.getCheckSchemaMethod(), request, found -> List.copyOf(found.getProblemsList()));
    }

    @Override
    public CompletableFuture<Integer> deleteVersion(String subject, int version, boolean permanent) {
        // On the wire, 0 deletes the whole subject.
        if (version == 0) {
            throw new IllegalArgumentException("versions start at 1");
        }
        return delete(subject, version, permanent).thenApply(deleted -> deleted.isEmpty() ? version : deleted.get(0));
    }

    @Override
    public CompletableFuture<List<Integer>> deleteSubject(String subject, boolean permanent) {
        return delete(subject, 0, permanent);
    }

    private CompletableFuture<List<Integer>> delete(String subject, int version, boolean permanent) {
        if (version == SchemaVersion.LATEST) {
            // A retry must not delete the version before it.
            return versions(subject, permanent)
                    .thenCompose(all -> delete(subject, all.get(all.size() - 1).version(), permanent));
        }
        var request = DeleteSchemasRequest.newBuilder()
                .setSubject(subject)
                .setVersion(version)
                .setPermanent(permanent)
                .build();
        return change(SchemaServiceGrpc.getDeleteSchemasMethod(), request, done -> List.copyOf(done.getVersionsList()));
    }

    @Override
    public CompletableFuture<SchemaConfig> config(String subject) {
        var request = GetSchemaConfigRequest.newBuilder().setSubject(subject).build();
        return read(SchemaServiceGrpc.getGetSchemaConfigMethod(), request, SchemaMapping::toConfig);
    }

    @Override
    public CompletableFuture<SchemaConfig> setCompatibility(String subject, @Nullable Compatibility level) {
        var request =
                AlterSchemaConfigRequest.newBuilder().setSubject(subject).setCompatibility(SchemaMapping.name(level));
        return change(SchemaServiceGrpc.getAlterSchemaConfigMethod(), request.build(), SchemaMapping::toConfig);
    }

    @Override
    public CompletableFuture<SchemaConfig> setMode(String subject, @Nullable SchemaMode mode, boolean force) {
        var request = AlterSchemaConfigRequest.newBuilder()
                .setSubject(subject)
                .setMode(SchemaMapping.name(mode))
                .setForce(force);
        return change(SchemaServiceGrpc.getAlterSchemaConfigMethod(), request.build(), SchemaMapping::toConfig);
    }

    @Override
    public CompletableFuture<Optional<Boolean>> normalize(String subject) {
        var request = GetSchemaConfigRequest.newBuilder().setSubject(subject).build();
        return read(
                SchemaServiceGrpc.getGetSchemaConfigMethod(),
                request,
                config -> config.hasNormalize() ? Optional.of(config.getNormalize()) : Optional.empty());
    }

    @Override
    public CompletableFuture<SchemaConfig> setNormalize(String subject, @Nullable Boolean normalize) {
        var request =
                AlterSchemaConfigRequest.newBuilder().setSubject(subject).setNormalize(Objects.toString(normalize, ""));
        return change(SchemaServiceGrpc.getAlterSchemaConfigMethod(), request.build(), SchemaMapping::toConfig);
    }

    @Override
    public CompletableFuture<SchemaExtras.Exported<List<SubjectSummary>>> exportSubjects() {
        Map<String, Boolean> normalize = new HashMap<>();
        var request = GetSchemaConfigRequest.getDefaultInstance();
        return subjects("", true, normalize)
                .thenCompose(named -> read(SchemaServiceGrpc.getGetSchemaConfigMethod(), request, wire -> {
                    SchemaConfig global = SchemaMapping.toConfig(wire);
                    List<SubjectSummary> all = new ArrayList<>(named);
                    all.add(SubjectSummary.forImport(GLOBAL, global.compatibility(), global.mode(), 0));
                    if (wire.hasNormalize()) {
                        normalize.put(GLOBAL, wire.getNormalize());
                    }
                    return new SchemaExtras.Exported<>(List.copyOf(all), SchemaExtras.NONE.withNormalize(normalize));
                }));
    }

    @Override
    public CompletableFuture<SchemaPage> exportSchemas(String pageToken) {
        return exportWithExtras(pageToken).thenApply(SchemaExtras.Exported::content);
    }

    @Override
    public CompletableFuture<SchemaExtras.Exported<SchemaPage>> exportWithExtras(String pageToken) {
        var request = ListSchemasRequest.newBuilder()
                .setCreationOrder(true)
                .setIncludeDeleted(true)
                .setIncludeText(true)
                .setPageToken(pageToken);
        return read(
                SchemaServiceGrpc.getListSchemasMethod(),
                request.build(),
                page -> new SchemaExtras.Exported<>(
                        new SchemaPage(
                                SchemaMapping.toVersions(page.getVersionsList()),
                                page.getNextPageToken(),
                                page.getHighestId(),
                                page.getRevision(),
                                page.getHasHiddenSubjects()),
                        SchemaMapping.toExtras(page.getVersionsList())));
    }

    @Override
    public CompletableFuture<ImportedSchemas> importSchemas(
            List<SchemaVersion> versions, List<SubjectSummary> subjects, int highestId) {
        return importSchemas(versions, subjects, highestId, SchemaExtras.NONE, false);
    }

    @Override
    public CompletableFuture<ImportedSchemas> importSchemas(
            List<SchemaVersion> versions,
            List<SubjectSummary> subjects,
            int highestId,
            SchemaExtras extras,
            boolean undelete) {
        var request = ImportSchemasRequest.newBuilder().setHighestId(highestId).setUndelete(undelete);
        versions.forEach(each -> request.addVersionsBuilder()
                .setSubject(each.subject())
                .setVersion(each.version())
                .setId(each.id())
                .setSchema(SchemaMapping.toWire(each.schema()))
                .setGuid(Objects.toString(extras.guids().get(each.id()), ""))
                .setCountingWriters(extras.countingWriters().contains(each.id()))
                .setDeleted(each.deleted()));
        subjects.forEach(each -> request.addSubjectsBuilder()
                .setSubject(each.subject())
                .setCompatibility(SchemaMapping.name(each.compatibility()))
                .setMode(SchemaMapping.name(each.mode()))
                .setHighestVersion(each.highestVersion()));
        for (var subject : request.getSubjectsBuilderList()) {
            Optional.ofNullable(extras.normalize().get(subject.getSubject())).ifPresent(subject::setNormalize);
        }
        return change(
                SchemaServiceGrpc.getImportSchemasMethod(),
                request.build(),
                done -> new ImportedSchemas(done.getAdded(), List.copyOf(done.getWarningsList())));
    }

    @Override
    public CompletableFuture<Void> releaseId(int id) {
        var request = ImportSchemasRequest.newBuilder().setReleaseId(id).build();
        return change(SchemaServiceGrpc.getImportSchemasMethod(), request, Function.identity())
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Long> revision(boolean fresh) {
        var request = ListSchemasRequest.newBuilder()
                .setRevisionOnly(true)
                .setFresh(fresh)
                .build();
        return read(SchemaServiceGrpc.getListSchemasMethod(), request, ListSchemasResponse::getRevision);
    }

    private <Q, A, T> CompletableFuture<T> read(MethodDescriptor<Q, A> method, Q request, Function<A, T> mapping) {
        return RegistryCall.of(
                core.callbacks(),
                core.onAny(broker -> call(broker, method, request)).thenApply(mapping));
    }

    private <Q, A, T> CompletableFuture<T> change(MethodDescriptor<Q, A> method, Q request, Function<A, T> mapping) {
        return RegistryCall.of(
                core.callbacks(),
                core.changeOnAny(broker -> call(broker, method, request)).thenApply(mapping));
    }

    private <Q, A> CompletableFuture<A> call(BrokerAddress broker, MethodDescriptor<Q, A> method, Q request) {
        long timeoutMillis = Clocks.millisOf(core.settings().requestTimeout());
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
        return UnaryCall.<A, A>start(
                response -> ClientCalls.asyncUnaryCall(channels.to(broker).newCall(method, options), request, response),
                Function.identity());
    }
}

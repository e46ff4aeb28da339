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
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The schema registry, on gRPC. Any broker accepts every call. */
record GrpcSchemaAdmin(ClientCore core, Channels channels, boolean matchEqual) implements SchemaAdmin {
    private static final int FEATURE_LEVEL = 4;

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
        // A broker of 0.4.0 ignores the GUID. With a valid version, it reports that it found nothing.
        var request = GetSchemaRequest.newBuilder().setGuid(guid.toString()).setVersion(SchemaVersion.LATEST);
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
                            page.getSubjectsList().forEach(each -> all.add(SchemaMapping.toSummary(each)));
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
    public CompletableFuture<SchemaPage> exportSchemas(String pageToken) {
        var request = ListSchemasRequest.newBuilder()
                .setCreationOrder(true)
                .setIncludeDeleted(true)
                .setIncludeText(true)
                .setPageToken(pageToken);
        return read(
                SchemaServiceGrpc.getListSchemasMethod(),
                request.build(),
                page -> new SchemaPage(
                        SchemaMapping.toVersions(page.getVersionsList()),
                        page.getNextPageToken(),
                        page.getHighestId(),
                        page.getRevision(),
                        page.getHasHiddenSubjects()));
    }

    @Override
    public CompletableFuture<ImportedSchemas> importSchemas(
            List<SchemaVersion> versions, List<SubjectSummary> subjects, int highestId) {
        var request = ImportSchemasRequest.newBuilder().setHighestId(highestId);
        versions.forEach(each -> request.addVersionsBuilder()
                .setSubject(each.subject())
                .setVersion(each.version())
                .setId(each.id())
                .setSchema(SchemaMapping.toWire(each.schema()))
                .setDeleted(each.deleted()));
        subjects.forEach(each -> request.addSubjectsBuilder()
                .setSubject(each.subject())
                .setCompatibility(SchemaMapping.name(each.compatibility()))
                .setMode(SchemaMapping.name(each.mode()))
                .setHighestVersion(each.highestVersion()));
        return change(
                SchemaServiceGrpc.getImportSchemasMethod(),
                request.build(),
                done -> new ImportedSchemas(done.getAdded(), done.getWarningsList()));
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
                response -> ClientCalls.asyncUnaryCall(
                        channels.to(broker).newCall(method, options),
                        request,
                        new UnlessUnsupported<>(broker, "the schema registry", FEATURE_LEVEL, response)),
                Function.identity());
    }
}

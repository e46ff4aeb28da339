package io.thalweg.broker.rpc.rest;

import io.thalweg.proto.v1.ListSchemasRequest;
import io.thalweg.proto.v1.ListSchemasResponse;
import io.thalweg.proto.v1.ListSubjectsRequest;
import io.thalweg.proto.v1.ListSubjectsResponse;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import io.thalweg.proto.v1.SchemaVersion;
import io.thalweg.proto.v1.SubjectSummary;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routes that return lists. */
final class ListRoutes {
    private ListRoutes() {}

    static CompletableFuture<?> subjects(RestCall call) {
        boolean deletedOnly = call.flag("deletedOnly");
        var request = ListSubjectsRequest.newBuilder()
                .setPrefix(call.subjectPrefix())
                .setIncludeDeleted(deletedOnly || call.flag("deleted"));
        Function<ListSubjectsResponse, PagedArray.Page> toPage = response -> new PagedArray.Page(
                response.getSubjectsList().stream()
                        .filter(subject -> !deletedOnly || subject.getVersions() == 0)
                        .map(SubjectSummary::getSubject)
                        .toList(),
                response.getNextPageToken());
        var method = SchemaServiceGrpc.getListSubjectsMethod();
        return PagedArray.collect(
                call,
                token -> call.send(method, request.setPageToken(token).build()).thenApply(toPage));
    }

    static CompletableFuture<?> schemas(RestCall call) {
        var request = ListSchemasRequest.newBuilder()
                .setPrefix(call.subjectPrefix())
                .setLatestOnly(call.flag("latestOnly"))
                .setIncludeText(true);
        return list(call, request, page -> page.map(SchemaRoutes::json));
    }

    static CompletableFuture<?> versions(RestCall call) {
        var request = ListSchemasRequest.newBuilder().setSubject(call.subject());
        return list(call, request, page -> page.map(SchemaVersion::getVersion));
    }

    static CompletableFuture<?> subjectsOfId(RestCall call) {
        Set<String> seen = new HashSet<>();
        var request = ListSchemasRequest.newBuilder().setId(call.id());
        return list(call, request, page -> page.map(SchemaVersion::getSubject).filter(seen::add));
    }

    static CompletableFuture<?> versionsOfId(RestCall call) {
        return list(call, ListSchemasRequest.newBuilder().setId(call.id()), page -> page.map(ListRoutes::position));
    }

    private static Map<String, Object> position(SchemaVersion version) {
        return new TreeMap<>(Map.of("subject", version.getSubject(), "version", version.getVersion()));
    }

    static CompletableFuture<?> referencedBy(RestCall call) {
        Set<Integer> seen = new HashSet<>();
        var request = ListSchemasRequest.newBuilder();
        request.getReferencingBuilder().setSubject(call.subject()).setVersion(call.version());
        return list(call, request, page -> page.map(SchemaVersion::getId).filter(seen::add));
    }

    private static CompletableFuture<?> list(
            RestCall call, ListSchemasRequest.Builder request, Function<Stream<SchemaVersion>, Stream<?>> elements) {
        boolean deletedOnly = call.flag("deletedOnly");
        request.setIncludeDeleted(deletedOnly || call.flag("deleted"));
        Function<ListSchemasResponse, PagedArray.Page> toPage = response -> {
            var versions = response.getVersionsList().stream().filter(version -> !deletedOnly || version.getDeleted());
            return new PagedArray.Page(elements.apply(versions).toList(), response.getNextPageToken());
        };
        var method = SchemaServiceGrpc.getListSchemasMethod();
        return PagedArray.collect(
                call,
                token -> call.send(method, request.setPageToken(token).build()).thenApply(toPage));
    }
}

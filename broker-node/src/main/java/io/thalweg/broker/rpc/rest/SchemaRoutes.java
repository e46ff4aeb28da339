package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.schema.SchemaGuids;
import io.thalweg.broker.schema.protobuf.SerializedForm;
import io.thalweg.proto.v1.CheckSchemaRequest;
import io.thalweg.proto.v1.DeleteSchemasRequest;
import io.thalweg.proto.v1.FindSchemaRequest;
import io.thalweg.proto.v1.GetSchemaRequest;
import io.thalweg.proto.v1.RegisterSchemaRequest;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaReference;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import io.thalweg.proto.v1.SchemaVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The routes that read, register, check or delete schemas. */
final class SchemaRoutes {
    private SchemaRoutes() {}

    static CompletableFuture<SchemaVersion> byId(RestCall call) {
        return get(call, GetSchemaRequest.newBuilder().setId(call.id()));
    }

    static CompletableFuture<SchemaVersion> byGuid(RestCall call) {
        return get(call, GetSchemaRequest.newBuilder().setGuid(call.guid()));
    }

    static CompletableFuture<SchemaVersion> byVersion(RestCall call) {
        return get(
                call, GetSchemaRequest.newBuilder().setSubject(call.subject()).setVersion(call.version()));
    }

    private static CompletableFuture<SchemaVersion> get(RestCall call, GetSchemaRequest.Builder request) {
        request.setIncludeDeleted(call.flag("deleted")).setSerialized(call.serialized());
        return call.send(SchemaServiceGrpc.getGetSchemaMethod(), request.build())
                .thenApply(response -> positional(call, response.getVersion()));
    }

    private static SchemaVersion positional(RestCall call, SchemaVersion version) {
        SchemaDefinition schema = version.getSchema();
        return call.serialized() && schema.getType().equals("PROTOBUF")
                ? version.toBuilder()
                        .setSchema(schema.toBuilder().setText(SerializedForm.positional(schema.getText())))
                        .build()
                : version;
    }

    static CompletableFuture<?> find(RestCall call) {
        var request = FindSchemaRequest.newBuilder()
                .setSubject(call.subject())
                .setSchema(definition(call, call.body()))
                .setMatchEqual(true)
                .setNormalize(call.flag("normalize"))
                .setIncludeDeleted(call.flag("deleted"))
                .setSerialized(call.serialized());
        return described(
                call,
                call.send(SchemaServiceGrpc.getFindSchemaMethod(), request.build())
                        .thenApply(version -> positional(call, version)));
    }

    static CompletableFuture<?> register(RestCall call) {
        RestJson body = call.body();
        var request = RegisterSchemaRequest.newBuilder()
                .setSubject(call.subject())
                .setSchema(definition(call, body))
                .setMatchEqual(true)
                .setNormalize(call.flag("normalize"))
                .setVersion(Math.max(0, body.numberOrQuoted("version")));
        if (body.numberOrQuoted("id") >= 0) {
            request.setId(body.numberOrQuoted("id")).setGuid(body.textOrEmpty("guid"));
        }
        return call.send(SchemaServiceGrpc.getRegisterSchemaMethod(), request.build())
                .thenApply(version -> withGuid(call, version, Map.of("id", version.getId())));
    }

    static CompletableFuture<?> check(RestCall call) {
        boolean verbose = call.flag("verbose");
        var request = CheckSchemaRequest.newBuilder()
                .setSubject(call.subject())
                .setVersion(call.version())
                .setSchema(definition(call, call.body()))
                .setMatchEqual(true)
                .setNormalize(call.flag("normalize"));
        return call.send(SchemaServiceGrpc.getCheckSchemaMethod(), request.build())
                .thenApply(response -> {
                    Map<String, Object> json = new TreeMap<>(Map.of("is_compatible", response.getProblemsCount() == 0));
                    if (verbose) {
                        json.put("messages", List.copyOf(response.getProblemsList()));
                    }
                    return json;
                });
    }

    static CompletableFuture<List<Integer>> delete(RestCall call) {
        var request = DeleteSchemasRequest.newBuilder()
                .setSubject(call.subject())
                .setVersion(call.version())
                .setPermanent(call.flag("permanent"));
        return call.send(SchemaServiceGrpc.getDeleteSchemasMethod(), request.build())
                .thenApply(response -> List.copyOf(response.getVersionsList()));
    }

    private static SchemaDefinition definition(RestCall call, RestJson body) {
        body.requireEmpty(RestException.INVALID_SCHEMA, "metadata", "ruleSet", "schemaTagsToAdd", "schemaTagsToRemove");
        if (body.textOrEmpty("schema").isEmpty()) {
            throw new RestException(
                    RestException.INVALID_SCHEMA,
                    "The request needs the member 'schema', with the schema as a string.");
        }
        var schema = SchemaDefinition.newBuilder()
                .setType(body.textOrEmpty("schemaType"))
                .setText(body.textOrEmpty("schema"));
        if (schema.getType().equalsIgnoreCase("PROTOBUF") && call.countsMapEntries()) {
            schema.setText(SerializedForm.countingEntries(schema.getText()));
        }
        for (RestJson reference : body.has("references") ? body.objects("references") : List.<RestJson>of()) {
            schema.addReferencesBuilder()
                    .setName(reference.textOrEmpty("name"))
                    .setSubject(reference.textOrEmpty("subject"))
                    .setVersion(reference.numberOrQuoted("version"));
        }
        return schema.build();
    }

    static ByteString text(SchemaVersion version) {
        return version.getSchema().getTextBytes();
    }

    static CompletableFuture<?> described(RestCall call, CompletableFuture<SchemaVersion> response) {
        return response.thenApply(version -> withGuid(call, version, json(version)));
    }

    private static Map<String, Object> withGuid(RestCall call, SchemaVersion version, Map<String, Object> members) {
        Map<String, Object> json = new LinkedHashMap<>(members);
        if (call.acceptsNewMembers()) {
            json.put("guid", SchemaGuids.served(version));
        }
        return json;
    }

    /** Omits members with default values, which clients from before Protobuf support do not know. */
    static Map<String, Object> json(SchemaVersion version) {
        Map<String, Object> json = new LinkedHashMap<>();
        if (!version.getSubject().isEmpty()) {
            json.put("subject", version.getSubject());
            json.put("version", version.getVersion());
            json.put("id", version.getId());
        }
        SchemaDefinition schema = version.getSchema();
        if (!schema.getType().equals("AVRO")) {
            json.put("schemaType", schema.getType());
        }
        if (schema.getReferencesCount() > 0) {
            json.put(
                    "references",
                    schema.getReferencesList().stream()
                            .map(SchemaRoutes::reference)
                            .toList());
        }
        json.put("schema", schema.getText());
        if (version.getDeleted()) {
            json.put("deleted", true);
        }
        return json;
    }

    private static Map<String, Object> reference(SchemaReference to) {
        return new TreeMap<>(Map.of("name", to.getName(), "subject", to.getSubject(), "version", to.getVersion()));
    }
}

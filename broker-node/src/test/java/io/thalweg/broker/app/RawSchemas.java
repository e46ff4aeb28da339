package io.thalweg.broker.app;

import io.grpc.StatusRuntimeException;
import io.thalweg.proto.v1.AlterSchemaConfigRequest;
import io.thalweg.proto.v1.DeleteSchemasRequest;
import io.thalweg.proto.v1.GetSchemaRequest;
import io.thalweg.proto.v1.GetSchemaResponse;
import io.thalweg.proto.v1.ListSchemasRequest;
import io.thalweg.proto.v1.ListSchemasResponse;
import io.thalweg.proto.v1.RegisterSchemaRequest;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaReference;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import io.thalweg.proto.v1.SchemaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls {@code SchemaService} with Avro records. */
record RawSchemas(RawClient client) {
    /** A field is {@code NAME:TYPE}, and has a default if it ends with a question mark. */
    static SchemaDefinition avro(String name, String... fields) {
        String list = Stream.of(fields)
                .map(field -> "{'name':'" + field.replace("?", "").replace(":", "','type':'")
                        + (field.endsWith("?") ? "','default':0}" : "'}"))
                .collect(Collectors.joining(","));
        String text = "{'type':'record','name':'" + name + "','fields':[" + list + "]}";
        return SchemaDefinition.newBuilder().setText(text.replace('\'', '"')).build();
    }

    static SchemaDefinition referencing(String name, String type, String subject) {
        return avro(name, "part:" + type).toBuilder()
                .addReferences(SchemaReference.newBuilder()
                        .setName(type)
                        .setSubject(subject)
                        .setVersion(1))
                .build();
    }

    /** Returns the code of the call's error or else its reason, and "ok" if the call succeeds. */
    static String outcome(Runnable call) {
        try {
            call.run();
            return "ok";
        } catch (StatusRuntimeException e) {
            var info = RawClient.errorInfo(e);
            return info.getMetadataOrDefault("code", info.getReason());
        }
    }

    SchemaServiceGrpc.SchemaServiceBlockingStub stub() {
        return SchemaServiceGrpc.newBlockingStub(client.channel()).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    SchemaVersion register(String subject, SchemaDefinition schema) {
        return stub().registerSchema(RegisterSchemaRequest.newBuilder()
                .setSubject(subject)
                .setSchema(schema)
                .build());
    }

    GetSchemaResponse get(int id) {
        return stub().getSchema(GetSchemaRequest.newBuilder()
                .setId(id)
                .setIncludeDependencies(true)
                .build());
    }

    SchemaVersion get(String subject, int version) {
        return stub().getSchema(GetSchemaRequest.newBuilder()
                        .setSubject(subject)
                        .setVersion(version)
                        .build())
                .getVersion();
    }

    String delete(String subject, int version, boolean permanent) {
        return outcome(() -> stub().deleteSchemas(DeleteSchemasRequest.newBuilder()
                .setSubject(subject)
                .setVersion(version)
                .setPermanent(permanent)
                .build()));
    }

    String level(String subject, String level) {
        return outcome(() -> stub().alterSchemaConfig(AlterSchemaConfigRequest.newBuilder()
                .setSubject(subject)
                .setCompatibility(level)
                .build()));
    }

    String mode(String subject, String mode) {
        return outcome(() -> stub().alterSchemaConfig(AlterSchemaConfigRequest.newBuilder()
                .setSubject(subject)
                .setMode(mode)
                .build()));
    }

    /** Reads all pages. */
    List<SchemaVersion> list(ListSchemasRequest.Builder request) {
        List<SchemaVersion> versions = new ArrayList<>();
        do {
            ListSchemasResponse page = stub().listSchemas(request.build());
            versions.addAll(page.getVersionsList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return versions;
    }
}

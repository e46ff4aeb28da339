package io.thalweg.broker.rpc.rest;

import io.thalweg.proto.v1.AlterSchemaConfigRequest;
import io.thalweg.proto.v1.GetSchemaConfigRequest;
import io.thalweg.proto.v1.SchemaConfigResponse;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The routes {@code /config} and {@code /mode}, for a subject or the whole registry. */
enum SettingRoutes {
    COMPATIBILITY(
            "compatibility",
            "compatibilityLevel",
            RestException.COMPATIBILITY_UNSET,
            RestException.INVALID_COMPATIBILITY),
    MODE("mode", "mode", RestException.MODE_UNSET, RestException.INVALID_MODE);

    private final String putMember;
    private final String getMember;
    private final int unsetCode;
    private final int invalidCode;

    SettingRoutes(String putMember, String getMember, int unsetCode, int invalidCode) {
        this.putMember = putMember;
        this.getMember = getMember;
        this.unsetCode = unsetCode;
        this.invalidCode = invalidCode;
    }

    CompletableFuture<?> get(RestCall call) {
        boolean inherits = call.flag("defaultToGlobal") || call.subject().isEmpty();
        var request = GetSchemaConfigRequest.newBuilder().setSubject(call.subject());
        return call.send(SchemaServiceGrpc.getGetSchemaConfigMethod(), request.build())
                .thenApply(config -> {
                    String own = this == MODE ? config.getMode() : config.getCompatibility();
                    if (own.isEmpty() && !inherits) {
                        throw new RestException(
                                unsetCode,
                                "Subject '" + call.subject() + "' has no " + putMember + " setting of its own.");
                    }
                    return Map.of(getMember, effective(config));
                });
    }

    CompletableFuture<?> put(RestCall call) {
        RestJson body = call.body();
        body.requireEmpty(invalidCode, "alias", "normalize", "validateFields", "compatibilityGroup");
        body.requireEmpty(invalidCode, "defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet");
        if (!body.text("compatibilityPolicy").equalsIgnoreCase("STRICT")) {
            body.requireEmpty(invalidCode, "compatibilityPolicy");
        }
        String value = body.text(putMember).toUpperCase(Locale.ROOT);
        if (value.isBlank()) {
            throw new RestException(invalidCode, "The request needs the member '" + putMember + "'.");
        }
        return alter(call, value).thenApply(config -> Map.of(putMember, value));
    }

    /** Responds with the previous value. */
    CompletableFuture<?> delete(RestCall call) {
        return get(call).thenCompose(previous -> alter(call, "").thenApply(config -> previous));
    }

    private CompletableFuture<SchemaConfigResponse> alter(RestCall call, String value) {
        var request =
                AlterSchemaConfigRequest.newBuilder().setSubject(call.subject()).setForce(call.flag("force"));
        return call.send(
                SchemaServiceGrpc.getAlterSchemaConfigMethod(),
                (this == MODE ? request.setMode(value) : request.setCompatibility(value)).build());
    }

    private String effective(SchemaConfigResponse config) {
        return this == MODE ? config.getEffectiveMode() : config.getEffectiveCompatibility();
    }
}

package io.thalweg.broker.rpc.rest;

import io.thalweg.proto.v1.AlterSchemaConfigRequest;
import io.thalweg.proto.v1.GetSchemaConfigRequest;
import io.thalweg.proto.v1.SchemaConfigResponse;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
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
                    boolean normalize = this == COMPATIBILITY
                            && (inherits ? config.hasEffectiveNormalize() : config.hasNormalize());
                    if (own.isEmpty() && !inherits && !normalize) {
                        throw new RestException(
                                unsetCode,
                                "Subject '" + call.subject() + "' has no " + putMember + " setting of its own.");
                    }
                    Map<String, Object> json = new TreeMap<>(Map.of(getMember, effective(config)));
                    if (normalize) {
                        json.put("normalize", config.getEffectiveNormalize());
                    }
                    return json;
                });
    }

    CompletableFuture<?> put(RestCall call) {
        RestJson body = call.body();
        body.requireEmpty(invalidCode, "alias", "validateFields", "compatibilityGroup");
        body.requireEmpty(invalidCode, "defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet");
        if (!body.textOrEmpty("compatibilityPolicy").equalsIgnoreCase("STRICT")) {
            body.requireEmpty(invalidCode, "compatibilityPolicy");
        }
        String value = body.textOrEmpty(putMember).toUpperCase(Locale.ROOT);
        String normalize = this == COMPATIBILITY ? body.flagOrQuoted("normalize") : "";
        if (value.isBlank() && normalize.isEmpty()) {
            throw new RestException(invalidCode, "The request needs the member '" + putMember + "'.");
        }
        var request = value.isBlank() ? AlterSchemaConfigRequest.newBuilder() : setting(value);
        Map<String, Object> json = new TreeMap<>(value.isBlank() ? Map.of() : Map.of(putMember, value));
        if (!normalize.isEmpty()) {
            request.setNormalize(normalize);
            json.put("normalize", Boolean.valueOf(normalize));
        }
        return alter(call, request).thenApply(config -> json);
    }

    /** Responds with the previous value. */
    CompletableFuture<?> delete(RestCall call) {
        var request = this == MODE ? setting("") : setting("").setNormalize("");
        return get(call).thenCompose(previous -> alter(call, request).thenApply(config -> previous));
    }

    private AlterSchemaConfigRequest.Builder setting(String value) {
        var request = AlterSchemaConfigRequest.newBuilder();
        return this == MODE ? request.setMode(value) : request.setCompatibility(value);
    }

    private static CompletableFuture<SchemaConfigResponse> alter(
            RestCall call, AlterSchemaConfigRequest.Builder request) {
        request.setSubject(call.subject()).setForce(call.flag("force"));
        return call.send(SchemaServiceGrpc.getAlterSchemaConfigMethod(), request.build());
    }

    private String effective(SchemaConfigResponse config) {
        return this == MODE ? config.getEffectiveMode() : config.getEffectiveCompatibility();
    }
}

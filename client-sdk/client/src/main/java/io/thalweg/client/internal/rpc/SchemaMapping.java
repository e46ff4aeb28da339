package io.thalweg.client.internal.rpc;

import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaConfig;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaMode;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import io.thalweg.proto.v1.SchemaConfigResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts between the registry's messages and the public types. On the wire, an unset name is empty. */
final class SchemaMapping {
    private SchemaMapping() {}

    static io.thalweg.proto.v1.SchemaDefinition toWire(SchemaDefinition schema) {
        var wire = io.thalweg.proto.v1.SchemaDefinition.newBuilder()
                .setType(schema.type().name())
                .setText(schema.text());
        for (SchemaReference each : schema.references()) {
            wire.addReferencesBuilder()
                    .setName(each.name())
                    .setSubject(each.subject())
                    .setVersion(each.version());
        }
        return wire.build();
    }

    static SchemaVersion toVersion(io.thalweg.proto.v1.SchemaVersion wire) {
        var schema = wire.getSchema();
        List<SchemaReference> references = schema.getReferencesList().stream()
                .map(each -> new SchemaReference(each.getName(), each.getSubject(), each.getVersion()))
                .toList();
        var definition = new SchemaDefinition(SchemaType.valueOf(schema.getType()), schema.getText(), references);
        return new SchemaVersion(wire.getSubject(), wire.getVersion(), wire.getId(), definition, wire.getDeleted());
    }

    static List<SchemaVersion> toVersions(List<io.thalweg.proto.v1.SchemaVersion> wire) {
        return wire.stream().map(SchemaMapping::toVersion).toList();
    }

    static SchemaExtras toExtras(List<io.thalweg.proto.v1.SchemaVersion> wire) {
        Map<Integer, UUID> guids = new HashMap<>();
        Set<Integer> counting = new HashSet<>();
        for (var version : wire) {
            if (!version.getGuid().isEmpty()) {
                guids.put(version.getId(), UUID.fromString(version.getGuid()));
            }
            if (version.getCountingWriters()) {
                counting.add(version.getId());
            }
        }
        return new SchemaExtras(Map.of(), guids, counting);
    }

    static SubjectSummary toSummary(io.thalweg.proto.v1.SubjectSummary wire) {
        return new SubjectSummary(
                wire.getSubject(),
                constant(Compatibility.class, wire.getCompatibility()),
                constant(SchemaMode.class, wire.getMode()),
                wire.getVersions(),
                wire.getLatestVersion(),
                wire.getLatestId(),
                constant(SchemaType.class, wire.getType()),
                wire.getHighestVersion());
    }

    static SchemaConfig toConfig(SchemaConfigResponse wire) {
        return new SchemaConfig(
                constant(Compatibility.class, wire.getCompatibility()),
                constant(SchemaMode.class, wire.getMode()),
                Compatibility.valueOf(wire.getEffectiveCompatibility()),
                SchemaMode.valueOf(wire.getEffectiveMode()));
    }

    static String name(@Nullable Enum<?> constant) {
        return constant == null ? "" : constant.name();
    }

    private static <E extends Enum<E>> @Nullable E constant(Class<E> type, String name) {
        return name.isEmpty() ? null : Enum.valueOf(type, name);
    }
}

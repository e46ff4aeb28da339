package io.thalweg.cli.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaMode;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import io.thalweg.proto.v1.ImportSchemasRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The stored form of a part of the schema registry, which is an {@code ImportSchemasRequest}. Pure. */
final class SchemaParts {

    private SchemaParts() {}

    static byte[] encode(SchemaSource.Part part) {
        var message = ImportSchemasRequest.newBuilder().setHighestId(part.highestId());
        for (SchemaVersion version : part.versions()) {
            var schema = message.addVersionsBuilder()
                    .setSubject(version.subject())
                    .setVersion(version.version())
                    .setId(version.id())
                    .setDeleted(version.deleted())
                    .setGuid(Objects.toString(part.extras().guids().get(version.id()), ""))
                    .setCountingWriters(part.extras().countingWriters().contains(version.id()))
                    .getSchemaBuilder()
                    .setType(version.schema().type().name())
                    .setText(version.schema().text());
            for (SchemaReference reference : version.schema().references()) {
                schema.addReferencesBuilder()
                        .setName(reference.name())
                        .setSubject(reference.subject())
                        .setVersion(reference.version());
            }
        }
        for (SubjectSummary subject : part.subjects()) {
            var settings = message.addSubjectsBuilder()
                    .setSubject(subject.subject())
                    .setCompatibility(Objects.toString(subject.compatibility(), ""))
                    .setMode(Objects.toString(subject.mode(), ""))
                    .setHighestVersion(subject.highestVersion());
            Optional.ofNullable(part.extras().normalize().get(subject.subject()))
                    .ifPresent(settings::setNormalize);
        }
        return message.build().toByteArray();
    }

    /** @throws IllegalArgumentException if the content is malformed */
    static SchemaSource.Part decode(byte[] content) {
        try {
            return of(ImportSchemasRequest.parseFrom(content));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static SchemaSource.Part of(ImportSchemasRequest message) {
        return new SchemaSource.Part(
                message.getVersionsList().stream().map(SchemaParts::version).toList(),
                message.getSubjectsList().stream()
                        .map(subject -> SubjectSummary.forImport(
                                subject.getSubject(),
                                subject.getCompatibility().isEmpty()
                                        ? null
                                        : Compatibility.valueOf(subject.getCompatibility()),
                                subject.getMode().isEmpty() ? null : SchemaMode.valueOf(subject.getMode()),
                                subject.getHighestVersion()))
                        .toList(),
                message.getHighestId(),
                extras(message));
    }

    private static SchemaExtras extras(ImportSchemasRequest message) {
        Map<Integer, UUID> guids = new HashMap<>();
        Set<Integer> counting = new HashSet<>();
        for (var version : message.getVersionsList()) {
            if (!version.getGuid().isEmpty()) {
                guids.put(version.getId(), UUID.fromString(version.getGuid()));
            }
            if (version.getCountingWriters()) {
                counting.add(version.getId());
            }
        }
        Map<String, Boolean> normalize = new HashMap<>();
        for (var subject : message.getSubjectsList()) {
            if (subject.hasNormalize()) {
                normalize.put(subject.getSubject(), subject.getNormalize());
            }
        }
        return new SchemaExtras(normalize, guids, counting);
    }

    private static SchemaVersion version(io.thalweg.proto.v1.SchemaVersion version) {
        var schema = new SchemaDefinition(
                SchemaType.valueOf(version.getSchema().getType()),
                version.getSchema().getText(),
                version.getSchema().getReferencesList().stream()
                        .map(each -> new SchemaReference(each.getName(), each.getSubject(), each.getVersion()))
                        .toList());
        return new SchemaVersion(
                version.getSubject(), version.getVersion(), version.getId(), schema, version.getDeleted());
    }
}

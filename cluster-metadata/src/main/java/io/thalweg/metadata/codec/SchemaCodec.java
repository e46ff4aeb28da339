package io.thalweg.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.image.SchemaEdit;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.CompressedText;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaLimits;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.ChangeSchemas;
import io.thalweg.proto.v1.StoredSchemas;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** The schema registry to and from its stored messages. Readers throw {@code IllegalArgumentException}. */
final class SchemaCodec {
    private static final int PART_BYTES = 256 << 10;
    private static final int HASH_BYTES = 16;
    private static final int TOMBSTONE_BYTES = 17;

    private SchemaCodec() {}

    static ChangeSchemas write(SchemaChange change) {
        ChangeSchemas.Builder message = ChangeSchemas.newBuilder();
        switch (change) {
            case SchemaChange.Register register ->
                message.getRegisterBuilder()
                        .setSubject(register.subject())
                        .setRevision(register.revision())
                        .setCompatibility(register.checked().name())
                        .setSchema(write(0, register.schema()));
            case SchemaChange.Delete delete ->
                message.getDeleteBuilder()
                        .setSubject(delete.subject())
                        .setRevision(delete.revision())
                        .setVersion(delete.version())
                        .setPermanent(delete.permanent());
            case SchemaChange.Configure configure ->
                message.getConfigureBuilder()
                        .setSubject(configure.subject())
                        .setRevision(configure.revision())
                        .setConfig(write(configure.config()));
            case SchemaChange.Import all -> {
                StoredSchemas.Builder part = message.getImportSchemasBuilder()
                        .setHighestId(all.highestId())
                        .setUndeletes(all.undeletes());
                Optional.ofNullable(all.releasedId()).ifPresent(part::setReleasedId);
                all.schemas().forEach((id, schema) -> part.addSchemas(write(id, schema)));
                all.versions().forEach(version -> part.addVersions(write(version)));
                all.subjects().forEach(subject -> part.addSubjects(write(subject)));
            }
        }
        return message.build();
    }

    static SchemaChange change(ChangeSchemas message) {
        var register = message.getRegister();
        var delete = message.getDelete();
        var configure = message.getConfigure();
        return switch (message.getChangeCase()) {
            case REGISTER ->
                new SchemaChange.Register(
                        register.getSubject(),
                        register.getRevision(),
                        SchemaConfig.Compatibility.valueOf(register.getCompatibility()),
                        schema(register.getSchema()));
            case DELETE ->
                new SchemaChange.Delete(
                        delete.getSubject(), delete.getRevision(), delete.getVersion(), delete.getPermanent());
            case CONFIGURE ->
                new SchemaChange.Configure(
                        configure.getSubject(), configure.getRevision(), config(configure.getConfig()));
            case IMPORT_SCHEMAS -> entries(message.getImportSchemas());
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("no change");
        };
    }

    /** Encodes the registry on demand, in parts of less than 1 MiB: schemas, versions, subjects, tombstones. */
    static Iterator<ByteString> parts(SchemaImage image) {
        var schemas = image.schemas().entrySet().iterator();
        var versions = image.createdAfter(0).iterator();
        var subjects = image.subjects().iterator();
        var tombstones = image.tombstones().entrySet().iterator();
        return new Iterator<>() {
            private boolean more = image.revision() != 0;

            @Override
            public boolean hasNext() {
                return more;
            }

            @Override
            public ByteString next() {
                StoredSchemas.Builder part = StoredSchemas.newBuilder()
                        .setHighestId(image.highestId())
                        .setForgottenBelow(image.forgottenBelow());
                int bytes = 0;
                while (more && bytes < PART_BYTES) {
                    if (schemas.hasNext()) {
                        var entry = schemas.next();
                        part.addSchemas(write(entry.getKey(), entry.getValue()));
                        bytes += SchemaLimits.bytes(entry.getValue());
                    } else if (versions.hasNext()) {
                        SubjectVersion version = versions.next();
                        part.addVersions(write(version));
                        bytes += SchemaLimits.bytes(version.subject());
                    } else if (subjects.hasNext()) {
                        Subject subject = subjects.next();
                        part.addSubjects(write(subject));
                        bytes += SchemaLimits.bytes(subject.name());
                    } else if (tombstones.hasNext()) {
                        var entry = tombstones.next();
                        part.addTombstonesBuilder().setId(entry.getKey()).setFingerprint(entry.getValue());
                        bytes += TOMBSTONE_BYTES;
                    } else {
                        more = false;
                    }
                }
                return part.build().toByteString();
            }
        };
    }

    /** Adds the next of the {@link #parts}. */
    static void read(ByteString part, SchemaEdit edit) {
        StoredSchemas message;
        try {
            message = StoredSchemas.parseFrom(part);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a part of the schema registry is malformed", e);
        }
        SchemaChange.Import entries = entries(message);
        entries.schemas().forEach(edit::add);
        for (SubjectVersion version : entries.versions()) {
            SchemaImage before = edit.image(0);
            if (before.schema(version.id()) == null
                    || before.version(version.subject(), version.number()) != null
                    || version.sequence() <= before.lastSequence()) {
                throw new IllegalArgumentException(version.describe() + " has no schema, or is listed twice");
            }
            edit.add(version);
        }
        entries.subjects().forEach(edit::put);
        edit.reserveIds(entries.highestId());
        message.getTombstonesList().forEach(each -> edit.addTombstone(each.getId(), each.getFingerprint()));
        edit.forgetBelow(message.getForgottenBelow());
    }

    private static SchemaChange.Import entries(StoredSchemas message) {
        Map<Integer, StoredSchema> schemas = new TreeMap<>();
        message.getSchemasList().forEach(each -> schemas.put(each.getId(), schema(each)));
        List<SubjectVersion> versions = message.getVersionsList().stream()
                .map(each -> new SubjectVersion(
                        each.getSubject(), each.getNumber(), each.getId(), each.getDeleted(), each.getSequence()))
                .toList();
        List<Subject> subjects = message.getSubjectsList().stream()
                .map(each -> new Subject(
                        each.getName(), config(each.getConfig()), each.getHighestVersion(), each.getRevision()))
                .toList();
        return new SchemaChange.Import(
                schemas,
                versions,
                subjects,
                message.getHighestId(),
                message.getUndeletes(),
                message.hasReleasedId() ? message.getReleasedId() : null);
    }

    private static StoredSchemas.Schema.Builder write(int id, StoredSchema schema) {
        var message = StoredSchemas.Schema.newBuilder()
                .setId(id)
                .setType(schema.type().name())
                .setText(ByteString.copyFrom(schema.compressed().bytes()))
                .setHash(write(schema.hash()))
                .setNormalizedHash(write(schema.normalizedHash()))
                .setDepth(schema.depth());
        if (schema.sourceGuid() != null) {
            message.setSourceGuid(write(schema.sourceGuid()));
        }
        for (SchemaLink link : schema.references()) {
            message.addReferencesBuilder()
                    .setName(link.name())
                    .setSubject(link.subject())
                    .setVersion(link.version())
                    .setId(link.id());
        }
        return message;
    }

    private static StoredSchemas.Version.Builder write(SubjectVersion version) {
        return StoredSchemas.Version.newBuilder()
                .setSubject(version.subject())
                .setNumber(version.number())
                .setId(version.id())
                .setDeleted(version.deleted())
                .setSequence(version.sequence());
    }

    private static StoredSchemas.Subject.Builder write(Subject subject) {
        return StoredSchemas.Subject.newBuilder()
                .setName(subject.name())
                .setConfig(write(subject.config()))
                .setHighestVersion(subject.highestVersion())
                .setRevision(subject.revision());
    }

    private static StoredSchemas.Config.Builder write(SchemaConfig config) {
        var message = StoredSchemas.Config.newBuilder()
                .setCompatibility(config.compatibilityName())
                .setMode(config.modeName());
        Optional.ofNullable(config.normalize()).ifPresent(message::setNormalize);
        return message;
    }

    private static ByteString write(UUID hash) {
        return ByteString.copyFrom(ByteBuffer.allocate(HASH_BYTES)
                .putLong(hash.getMostSignificantBits())
                .putLong(hash.getLeastSignificantBits())
                .flip());
    }

    private static StoredSchema schema(StoredSchemas.Schema message) {
        return new StoredSchema(
                SchemaType.valueOf(message.getType()),
                CompressedText.wrap(message.getText().toByteArray()),
                message.getReferencesList().stream()
                        .map(link -> new SchemaLink(link.getName(), link.getSubject(), link.getVersion(), link.getId()))
                        .toList(),
                hash(message.getHash()),
                hash(message.getNormalizedHash()),
                message.getDepth(),
                message.getSourceGuid().isEmpty() ? null : hash(message.getSourceGuid()));
    }

    private static SchemaConfig config(StoredSchemas.Config message) {
        String level = message.getCompatibility();
        return new SchemaConfig(
                level.isEmpty() ? null : SchemaConfig.Compatibility.valueOf(level),
                message.getMode().isEmpty() ? null : SchemaConfig.Mode.valueOf(message.getMode()),
                message.hasNormalize() ? message.getNormalize() : null);
    }

    private static UUID hash(ByteString bytes) {
        if (bytes.size() != HASH_BYTES) {
            throw new IllegalArgumentException("a schema hash has " + bytes.size() + " bytes");
        }
        ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
        return new UUID(buffer.getLong(), buffer.getLong());
    }
}

package io.thalweg.metadata.codec;

import com.google.protobuf.MessageLite;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.SchemaLimits;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.ImportSchemasRequest;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaVersion;
import io.thalweg.proto.v1.SubjectSummary;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The schema registry as the messages of {@code SchemaService}. */
public final class SchemaExport {
    /** A page ends with the version that exceeds this size, so that it still fits into one import. */
    private static final int PAGE_BYTES = 128 << 10;

    private SchemaExport() {}

    /** Lazily returns the requests that recreate the registry, if they are sent in order. */
    public static Stream<ImportSchemasRequest> pages(SchemaImage image) {
        var versions =
                image.createdAfter(0).map(each -> version(image, each, true)).iterator();
        var subjects =
                image.subjects().stream().map(each -> summary(image, each)).iterator();
        Supplier<ImportSchemasRequest> next = () -> {
            var page = ImportSchemasRequest.newBuilder().setHighestId(image.highestId());
            return (versions.hasNext() ? page.addAllVersions(page(versions)) : page.addAllSubjects(page(subjects)))
                    .build();
        };
        return image.revision() == 0
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(next.get()),
                        Stream.generate(next).takeWhile(page -> page.getVersionsCount() + page.getSubjectsCount() > 0));
    }

    /** Takes the next page from the iterator. */
    public static <T extends MessageLite> List<T> page(Iterator<T> entries) {
        List<T> page = new ArrayList<>();
        int bytes = 0;
        while (bytes < PAGE_BYTES && page.size() < SchemaLimits.MAX_IMPORT_ENTRIES && entries.hasNext()) {
            T entry = entries.next();
            page.add(entry);
            bytes += entry.getSerializedSize();
        }
        return page;
    }

    public static SchemaVersion version(SchemaImage image, SubjectVersion version, boolean includeText) {
        StoredSchema schema = image.schema(version);
        var definition =
                SchemaDefinition.newBuilder().setType(schema.type().name()).setText(includeText ? schema.text() : "");
        for (SchemaLink link : schema.references()) {
            definition
                    .addReferencesBuilder()
                    .setName(link.name())
                    .setSubject(link.subject())
                    .setVersion(link.version());
        }
        return SchemaVersion.newBuilder()
                .setSubject(version.subject())
                .setVersion(version.number())
                .setId(version.id())
                .setDeleted(version.deleted())
                .setSchema(definition)
                .setGuid(Objects.toString(schema.sourceGuid(), ""))
                .setCountingWriters(schema.hasCountingWriters())
                .build();
    }

    public static SubjectSummary summary(SchemaImage image, Subject subject) {
        List<SubjectVersion> live = image.newestFirst(subject.name(), false).toList();
        var summary = SubjectSummary.newBuilder()
                .setSubject(subject.name())
                .setCompatibility(subject.config().compatibilityName())
                .setMode(subject.config().modeName())
                .setHighestVersion(subject.highestVersion())
                .setVersions(live.size());
        Optional.ofNullable(subject.config().normalize()).ifPresent(summary::setNormalize);
        if (!live.isEmpty()) {
            SubjectVersion latest = live.get(0);
            summary.setLatestVersion(latest.number())
                    .setLatestId(latest.id())
                    .setType(image.schema(latest).type().name());
        }
        return summary.build();
    }
}

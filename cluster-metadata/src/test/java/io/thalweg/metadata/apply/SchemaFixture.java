package io.thalweg.metadata.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.schema.CompressedText;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaLimits;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** Changes of the schema registry. A number stands for the content of a schema. */
public final class SchemaFixture {
    private SchemaFixture() {}

    static ClusterFixture cluster() {
        ClusterFixture cluster = new ClusterFixture();
        cluster.accept(AccessFixture.register(
                ClusterFixture.registration(1, 1, RestartKind.LOSSY, 0, 0),
                FeatureLevel.SUPPORTED,
                BrokerSecurity.NONE));
        return cluster;
    }

    /** Registers schemas of this size, ten in each subject, until the registry rejects one. */
    public static ClusterFixture full(int schemaBytes) {
        ClusterFixture cluster = cluster();
        CompressedText text = CompressedText.wrap(new byte[schemaBytes]);
        for (int number = 0; number <= SchemaLimits.MAX_VERSIONS; number++) {
            UUID hash = new UUID(-1, number);
            var schema = new StoredSchema(SchemaType.AVRO, text, List.of(), hash, hash, 0);
            CommandReply reply = cluster.apply(register(cluster.image().schemas(), "s" + number / 10, schema)
                    .command());
            if (!reply.accepted()) {
                assertThat(reply.toString()).contains("is full");
                return cluster;
            }
        }
        throw new AssertionError("the registry has no limit");
    }

    static StoredSchema schema(int content, SubjectVersion... references) {
        List<SchemaLink> links = Stream.of(references)
                .map(each -> new SchemaLink("name", each.subject(), each.number(), each.id()))
                .toList();
        UUID hash = UUID.nameUUIDFromBytes((content + " " + links).getBytes(UTF_8));
        return new StoredSchema(SchemaType.AVRO, CompressedText.of("text " + content), links, hash, hash, links.size());
    }

    static SchemaChange register(SchemaImage image, String subject, StoredSchema schema) {
        return new SchemaChange.Register(
                subject, image.subject(subject).revision(), image.loggedCompatibility(subject), schema);
    }

    /** Few names and numbers, so that changes meet each other. */
    static SchemaChange any(SchemaImage image, Random random) {
        String subject = "s" + random.nextInt(3);
        long revision = image.subject(subject).revision() - (random.nextInt(10) == 0 ? 1 : 0);
        StoredSchema schema = schema(
                random.nextInt(6),
                image.createdAfter(0).skip(random.nextInt(40)).limit(1).toArray(SubjectVersion[]::new));
        var version = new SubjectVersion(subject, random.nextInt(6), random.nextInt(12), random.nextBoolean(), 0);
        var config = new SchemaConfig(
                List.of(SchemaConfig.Compatibility.values()).get(random.nextInt(3)),
                random.nextInt(5) == 0 ? SchemaConfig.Mode.READONLY : null,
                random.nextInt(3) == 0 ? random.nextBoolean() : null);
        return switch (random.nextInt(10)) {
            case 9 -> reimport(image, version, schema, random);
            case 0 -> new SchemaChange.Configure(subject, revision, config);
            case 1 ->
                new SchemaChange.Import(
                        Map.of(version.id(), schema),
                        List.of(version),
                        List.of(new Subject(subject, config, 2, 0)),
                        random.nextInt(20));
            case 2, 3, 4, 5 ->
                new SchemaChange.Delete(
                        subject, revision, random.nextBoolean() ? 0 : version.number(), random.nextBoolean());
            default -> new SchemaChange.Register(subject, revision, image.loggedCompatibility(subject), schema);
        };
    }

    /** Imports an existing version, if there is one, with a GUID or as an undeletion. */
    private static SchemaChange reimport(
            SchemaImage image, SubjectVersion fallback, StoredSchema schema, Random random) {
        SubjectVersion old = image.versions(fallback.subject()).findFirst().orElse(fallback);
        UUID guid = random.nextBoolean() ? new UUID(0, random.nextInt(3)) : null;
        return new SchemaChange.Import(
                Map.of(old.id(), image.schemas().getOrDefault(old.id(), schema).withSourceGuid(guid)),
                List.of(new SubjectVersion(old.subject(), old.number(), old.id(), false, 0)),
                List.of(),
                0,
                random.nextBoolean());
    }
}

package io.thalweg.broker.rpc.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.schema.SchemaChecker;
import io.thalweg.broker.schema.SchemaPool;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.image.SchemaEdit;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.ImportSchemasRequest;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaReference;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Finding a version by an equal schema or by its GUID, and what that costs. */
final class SchemaSearchTest {
    private static final String KEY = "{'type':'fixed','name':'a.Key','size':1}";
    private static final String ORDER = "{'type':'record','name':'b.Order','fields':[{'name':'k','type':'a.Key'}]}";
    private static final SchemaReference TO_KEY = SchemaReference.newBuilder()
            .setName("a.Key")
            .setSubject("key")
            .setVersion(1)
            .build();

    private final SchemaEdit registry = new SchemaEdit(SchemaImage.EMPTY);
    private final SchemaChecker checker = new SchemaChecker(() -> {});
    private int versions;

    private static SchemaDefinition schema(String type, String text, SchemaReference... references) {
        return SchemaDefinition.newBuilder()
                .setType(type)
                .setText(text.replace('\'', '"'))
                .addAllReferences(List.of(references))
                .build();
    }

    private Candidate candidate(String type, String text, SchemaReference... references) {
        return new Candidate(registry.image(0), checker, schema(type, text, references));
    }

    private SubjectVersion add(String subject, StoredSchema schema) {
        versions++;
        var version = new SubjectVersion(subject, versions, versions, false, versions);
        registry.add(versions, schema);
        registry.add(version);
        return version;
    }

    private Optional<SubjectVersion> find(String type, String text) {
        return candidate(type, text).in("s", true, false).find(false);
    }

    @Test
    void shouldFindAvroWithInlinedReferencesOrReorderedProperties() {
        add("key", candidate("AVRO", KEY).stored(false));
        SubjectVersion order = add("s", candidate("AVRO", ORDER, TO_KEY).stored(false));
        SubjectVersion first =
                add("s", candidate("AVRO", "{'type':'int','a':1,'b':2}").stored(false));

        assertThat(find("AVRO", ORDER.replace("'a.Key'", KEY))).contains(order);
        assertThat(find("AVRO", ORDER.replace("'a.Key'", KEY.replace('1', '2'))))
                .isEmpty();
        assertThat(find("AVRO", "{'type':'int','b':2,'a':1}")).contains(first);

        add("s", candidate("AVRO", "{'type':'int','b':2,'a':1}").stored(false));
        assertThat(find("AVRO", "{'type':'int','a':1,'b':2}")).contains(first);
    }

    @Test
    void shouldFindAReprintedProtobufFileAlsoWithTheHashesOfAnEarlierRelease() {
        String start = "syntax = 'proto3'; message O { ";
        String map = "map<string, L> m = 1;";
        StoredSchema file = candidate("PROTOBUF", start + "message L {} message N {}" + map + "}")
                .stored(false);
        SubjectVersion old =
                add("s", new StoredSchema(file.type(), file.compressed(), List.of(), file.hash(), file.hash(), 0));

        assertThat(find("PROTOBUF", start + map + "message L {} message N {} }"))
                .contains(old);
        assertThat(find("PROTOBUF", start + map + "message N {} message L {} }"))
                .isEmpty();
    }

    @Test
    void shouldGiveANormalizingWriterExplicitEntriesOnlyFromAnEarlierReleaseOrAnImport() {
        String text = "syntax = 'proto3'; message A { repeated MEntry m = 1;"
                + " message MEntry { option map_entry = true; string key = 1; int32 value = 2; } message B {} }";
        SubjectVersion old = add("old", candidate("PROTOBUF", text).imported());
        add("new", candidate("PROTOBUF", text).stored(false));

        assertThat(candidate("PROTOBUF", text).in("old", true, false).lookUp(true))
                .contains(old);
        assertThat(candidate("PROTOBUF", text).in("old", true, false).find(true))
                .isEmpty();
        assertThat(candidate("PROTOBUF", text).in("new", true, false).lookUp(true))
                .isEmpty();
    }

    @Test
    void shouldFindASchemaThatAnEarlierReleaseCouldNotParse() {
        String text = "{ '$schema': 'http://json-schema.org/draft-04/schema#', 'required': [] }";
        SubjectVersion old = add("s", candidate("JSON", text).unparsed());

        assertThat(candidate("JSON", text).parseError()).isNull();
        assertThat(find("JSON", text)).contains(old);
    }

    @Test
    void shouldParseABoundedPartOfALargeSubject() {
        add("key", candidate("AVRO", KEY).stored(false));
        for (int padding : List.of(0, 50_000)) {
            StoredSchema schema =
                    candidate("AVRO", ORDER + " ".repeat(padding), TO_KEY).imported();
            for (int count = 0; count < 1_000; count++) {
                add("s", schema);
            }
            long size = schema.text().length() + KEY.length() + 20L;
            long before = checker.parsedChars();

            assertThat(find("AVRO", "'int'")).isEmpty();

            assertThat(checker.parsedChars() - before)
                    .isLessThan(
                            size + Math.min(size * EqualVersions.MAX_PARSED_VERSIONS, EqualVersions.MAX_PARSED_CHARS));
        }
    }

    @Test
    void shouldFindAvroThatAnotherRegistryNormalized() {
        String text = "{'type':'record','name':'R','fields':[{'name':'f','type':'double',%s}]}";
        SubjectVersion aliased = add(
                "s", candidate("AVRO", text.formatted("'aliases':['a','z']")).imported());
        SubjectVersion ten =
                add("s", candidate("AVRO", text.formatted("'default':10.0")).imported());

        assertThat(find("AVRO", text.formatted("'aliases':['z','a']"))).contains(aliased);
        assertThat(find("AVRO", text.formatted("'default':10"))).contains(ten);
        assertThat(find("AVRO", text.formatted("'aliases':['z']"))).isEmpty();
        assertThat(find("AVRO", text.formatted("'default':1"))).isEmpty();
    }

    @Test
    void shouldKnowTheWritersOfExplicitEntriesUnlessAnEarlierReleaseStoredThem() {
        String text = "syntax = 'proto3'; message A { repeated MEntry m = 1;"
                + " message MEntry { option map_entry = true; string key = 1; int32 value = 2; } message B {} }";
        Candidate sent = candidate("PROTOBUF", text);
        StoredSchema released = candidate("PROTOBUF", sent.stored(false).text()).imported();

        assertThat(List.of(released, sent.stored(false), sent.stored(true), sent.stored(false, true), sent.imported()))
                .filteredOn(Candidate::hasMixedWriters)
                .containsExactly(released);
        assertThat(sent.stored(false, true).text()).contains("message MEntry");

        registry.put(new Subject(Subject.GLOBAL, SchemaConfig.UNSET.withNormalize(true), 0, 1));
        add("own", sent.stored(true));
        SubjectVersion moved = add(
                "moved", candidate("PROTOBUF", sent.stored(true).text() + " ").imported());
        assertThat(candidate("PROTOBUF", text).in("own", true, false).lookUp(false))
                .isEmpty();
        assertThat(candidate("PROTOBUF", text).in("moved", true, false).lookUp(false))
                .contains(moved);
    }

    @Test
    void shouldKeepTheExtrasOfAnImport() {
        StoredSchema stored = candidate("AVRO", "'int'").stored(false);
        registry.softDelete(add("s", stored));
        var request = ImportSchemasRequest.newBuilder().setUndelete(true);
        request.addVersionsBuilder()
                .setSubject("s")
                .setVersion(1)
                .setId(1)
                .setSchema(schema("AVRO", "'int'"))
                .setGuid(new UUID(7, 7).toString());
        request.addSubjectsBuilder().setNormalize(true);

        try (var pool = new SchemaPool(() -> 0)) {
            ImportPlan plan =
                    ImportPlan.of(request.build(), registry.image(0), pool).join();
            var change = (SchemaChange.Import) plan.change();

            assertThat(change.undeletes()).isTrue();
            assertThat(change.schemas()).containsEntry(1, stored.withSourceGuid(new UUID(7, 7)));
            assertThat(change.subjects()).map(Subject::config).containsExactly(SchemaConfig.UNSET.withNormalize(true));
            assertThat(plan.response().getWarningsList()).isEmpty();
        }
    }

    @Test
    void shouldHashEachVersionOnceAndForgetDeletedOnes() {
        var guids = new SchemaGuids();
        UUID guid = SchemaGuids.of(schema("AVRO", "'int'"));
        StoredSchema schema = candidate("AVRO", "'int'").stored(false);
        for (int count = 1; count <= 20; count++) {
            add("s", schema);
            assertThat(guids.ids(registry.image(0), guid)).hasSize(count);
            assertThat(guids.hashedVersions()).isEqualTo(count);
        }

        registry.image(0).createdAfter(1).forEach(registry::remove);

        assertThat(guids.ids(registry.image(0), guid)).containsExactly(1);
        assertThat(guids.hashedVersions()).isOne();
    }
}

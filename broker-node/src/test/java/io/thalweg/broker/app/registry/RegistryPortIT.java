package io.thalweg.broker.app.registry;

import static io.thalweg.broker.app.registry.RawHttp.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.thalweg.broker.app.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The REST API of two brokers. */
final class RegistryPortIT {
    private static final String PROTOBUF = "'schemaType':'PROTOBUF'";
    private static final String JSON = "'schemaType':'JSON'";
    private static final String OPTIONAL = "{'name':'age','type':'int','default':0}";

    private static TestCluster cluster;

    private final RawHttp http = client(1);
    private final RawHttp other = client(2);

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = TestCluster.unstarted(directory, 2);
        for (int id = 1; id <= 2; id++) {
            cluster.set(id, Map.of("listener.registry.bind", "127.0.0.1:0", "listener.registry.hosts", "sr.example"));
        }
        cluster.startOrClose();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static RawHttp client(int broker) {
        return new RawHttp(() -> new Socket(
                InetAddress.getLoopbackAddress(), cluster.node(broker).ports().registry()));
    }

    private static String avro(String name, String fields, String... members) {
        return schema("{'type':'record','name':'" + name + "','fields':[" + fields + "]}", members);
    }

    private int register(String subject, String body) {
        return id(http.send("POST /subjects/" + subject + "/versions", body));
    }

    private static int id(RawHttp.Reply reply) {
        return reply.ok().get("id").intValue();
    }

    private String text(String target) {
        return other.send("GET " + target).ok().get("schema").stringValue();
    }

    @Test
    void shouldCheckCompatibility() {
        String required = avro("Person", "{'name':'age','type':'int'}");
        String check = "POST /compatibility/subjects/people/versions";
        register("people", avro("Person", ""));

        other.send("POST /subjects/people/versions", required).fails(409, "age");
        other.send(check, required).is("{'is_compatible':false}");
        register("people", avro("Person", OPTIONAL));
        other.send(check + "/latest?verbose=True", required).is("{'is_compatible':true,'messages':[]}");
        assertThat(other.send(check + "/1?verbose=true", required)
                        .ok()
                        .at("/messages/0")
                        .stringValue())
                .contains("age");
    }

    @Test
    void shouldListAndDelete() {
        int first = register("list-a", avro("Listed", ""));
        int second = register("list-a", avro("Listed", OPTIONAL));
        register("list-b", avro("Listed", ""));

        other.send("GET /subjects/?subjectPrefix=:*:list-&limit=-1").is("['list-a','list-b']");
        assertThat(other.send("GET /schemas?subjectPrefix=list-&latestOnly=true")
                        .ok()
                        .findValues("id"))
                .map(JsonNode::intValue)
                .containsExactly(second, first);
        assertThat(other.send("GET /subjects/list-a/versions/2/schema").body())
                .isEqualTo(other.send("GET /schemas/ids/" + second + "/schema").body())
                .isEqualTo(text("/schemas/ids/" + second));
        http.send("DELETE /subjects/list-a/versions/0").fails(42202, "latest");
        http.send("DELETE /subjects/list-a/versions/latest").is("2");
        other.send("GET /subjects/list-a/versions").is("[1]");
        other.send("GET /subjects/list-a/versions?deleted=true").is("[1,2]");
        other.send("GET /subjects/list-a/versions?deletedOnly=true").is("[2]");
        http.send("DELETE /subjects/list-b?permanent=true").fails(40405, "list-b");
        http.send("DELETE /subjects/list-b").is("[1]");
        other.send("GET /subjects?subjectPrefix=list-&deletedOnly=true").is("['list-b']");
        http.send("DELETE /subjects/list-b?permanent=true").is("[1]");
        other.send("GET /subjects?subjectPrefix=list-&deleted=true").is("['list-a']");
    }

    @Test
    void shouldJoinPagesOfLargeSchemas() {
        for (int i = 0; i < 5; i++) {
            register("large-" + i, schema("{'type':'string','note':'" + "x".repeat(300_000) + "'}"));
        }

        assertThat(other.send("GET /schemas?subjectPrefix=large-").ok()).hasSize(5);
        assertThat(other.send("GET /schemas?subjectPrefix=large-&offset=3&limit=1")
                        .ok()
                        .findValuesAsString("subject"))
                .containsExactly("large-3");
        http.send("POST /subjects/large/versions", schema("x".repeat(600_000))).fails(42201, "524288");
        http.send("POST /subjects/large/versions", schema("x".repeat(3 << 20))).fails(413, "2 MiB");
    }

    @Test
    void shouldObeyTheMode() {
        http.send("GET /mode").is("{'mode':'READWRITE'}");
        http.send("PUT /mode/frozen", "{'mode':'readonly'}").is("{'mode':'READONLY'}");
        other.send("POST /subjects/frozen/versions", schema("'int'")).fails(42205, "READONLY");
        http.send("DELETE /mode/frozen").is("{'mode':'READONLY'}");
        other.send("GET /mode/frozen").fails(40409, "frozen");
        register("frozen", schema("'int'"));
        http.send("PUT /mode/frozen", "{'mode':'IMPORT'}").fails(42205, "");
        http.send("PUT /mode/frozen?force=true", "{'mode':'IMPORT'}").ok();
    }

    @Test
    void shouldRejectWhatAWebPageCanSend() {
        http.with("Host", "other.example:8081").send("GET /subjects").fails(403, "listener.registry.hosts");
        http.with("Content-Type", "text/plain")
                .send("POST /subjects/web/versions", schema("'int'"))
                .fails(415, "application/json");
        for (String host : List.of("sr.example:8081", "thalweg", "thalweg.prod.svc:8081")) {
            http.with("Host", host).send("GET /").is("{}");
        }
    }

    @Test
    void shouldTreatAnEmptyUserAndPasswordAsNoCredential() {
        http.with("Authorization", "Basic Og==").send("GET /schemas/types").is("['AVRO','JSON','PROTOBUF']");
    }

    // Each test below is an incompatibility that users reported of another registry.

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            GET /associations/resources/-/t | ""                             | 404   | /associations
            DELETE /subjects//versions      | ""                             | 404   | route
            PUT /subjects/none              | ""                             | 405   | POST, DELETE
            GET /subjects/none/versions     | ""                             | 40401 | none
            GET /schemas/ids/2000000000     | ""                             | 40403 | 2000000000
            GET /schemas/ids/4294967297     | ""                             | 40403 | 4294967297
            GET /subjects/%zz/versions      | ""                             | 400   | escape
            GET /subjects?deleted=yes       | ""                             | 400   | deleted
            GET /a b c                      | ""                             | 400   | HTTP
            POST /subjects/none/versions    | {                              | 400   | JSON
            POST /subjects/none/versions    | {'schema':{'type':'int'}}      | 400   | string
            POST /subjects/none/versions    | {'type':'int'}                 | 42201 | member
            POST /subjects/none/versions    | {'schema':'{'}                 | 42201 | ""
            POST /subjects/none/versions    | {'ruleSet':{'a':[{'b':'c'}]}}  | 42201 | ruleSet
            PUT /config/none                | {}                             | 42203 | compatibility
            PUT /config/none                | {'compatibility':'SIDEWAYS'}   | 42203 | BACKWARD
            PUT /config/none                | {'normalize':'on'}             | 42203 | normalize
            PUT /config/none                | {'compatibilityPolicy':'LENIENT'} | 42203 | compatibilityPolicy
            GET /schemas/guids/x            | ""                             | 40403 | GUID
            PUT /mode/none                  | {'mode':'OFF'}                 | 42204 | READONLY
            """)
    void shouldGiveEveryErrorACodeAndAMessage(String line, String body, int code, String words) {
        http.send(line, body).fails(code, words);
    }

    @Test
    void shouldIgnoreUnknownAndEmptyMembers() {
        String members = "'new':1,'metadata':{'tags':{}},'ruleSet':{'domainRules':[]},'references':null,'id':-1";

        assertThat(register("members", schema("'int'", members))).isEqualTo(register("members", schema("'int'")));
    }

    @Test
    void shouldIdentifyAnAvroSchemaByItsParsedForm() {
        assertThat(register("same", schema("{ 'type': 'string' }"))).isEqualTo(register("same", schema("'string'")));
        assertThat(register("default", avro("D", OPTIONAL)))
                .isNotEqualTo(register("default", avro("D", OPTIONAL.replace('0', '1'))));
        assertThat(register("date", schema("{'type':'int','logicalType':'date'}")))
                .isNotEqualTo(register("int", schema("'int'")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            AVRO     | 1000 | { 'z': 1, 'type': 'long', 'a': 2 }
            JSON     | 2000 | { 'type': 'object', 'properties': {'z': {}, 'a': {}} }
            PROTOBUF | 3000 | syntax = 'proto3'; message Found { int32 z = 2; Found a = 1; }
            """)
    void shouldFindAReturnedOrImportedSchema(String type, int importedId, String text) {
        String member = "'schemaType':'" + type + "'";
        int id = register(type, schema(text, member));
        http.send("PUT /mode/imported" + type, "{'mode':'IMPORT'}").ok();
        register("imported" + type, schema(text, member, "'id':" + importedId));

        Map.of(type, id, "imported" + type, importedId).forEach((subject, expected) -> {
            for (String form : List.of(text, text("/schemas/ids/" + expected))) {
                for (String query : List.of("", "?normalize=true")) {
                    assertThat(id(other.send("POST /subjects/" + subject + query, schema(form, member))))
                            .isEqualTo(expected);
                }
            }
        });
    }

    @Test
    void shouldFindAProtobufSchemaWhoseFieldsAClientReordered() {
        String written = schema("syntax = 'proto3'; message M { oneof o { int32 a = 1; } int32 b = 2; }", PROTOBUF);
        String reprinted = schema("syntax = 'proto3'; message M { int32 b = 2; oneof o { int32 a = 1; } }", PROTOBUF);
        int id = register("reordered", written);

        assertThat(id(other.send("POST /subjects/reordered?normalize=false", reprinted)))
                .isEqualTo(id);

        assertThat(register("reordered", reprinted)).isEqualTo(id);
        assertThat(id(other.send("POST /subjects/reordered", written))).isEqualTo(id);
    }

    @Test
    void shouldAcceptAndReturnDescriptorsWithReferences() throws IOException {
        String references = "'references':[{'name':'money.proto','subject':'money','version':1}]";
        register("money", schema("syntax = 'proto3'; message Money { int64 cents = 1; }", PROTOBUF));
        String bill = "syntax = 'proto3'; import 'money.proto'; message Bill { Money total = 1; }";
        int id = register("bill", schema(bill, PROTOBUF, references));

        String serialized = text("/schemas/ids/" + id + "?subject=bill&format=serialized");
        var file = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(serialized)).toBuilder();
        assertThat(file.getMessageType(0).getField(0).getTypeName()).isEqualTo(".Money");
        assertThat(register("bill", schema(serialized, PROTOBUF, references))).isEqualTo(id);
        other.send("GET /subjects/money/versions/1/referencedby").is("[" + id + "]");
        other.send("DELETE /subjects/money").fails(42206, "");

        file.getMessageTypeBuilder(0).setName("Refund");
        register(
                "refund", schema(Base64.getEncoder().encodeToString(file.build().toByteArray()), PROTOBUF, references));
        assertThat(other.send("GET /subjects/refund/versions/1").body())
                .contains("message Refund", references.replace('\'', '"'));
    }

    @Test
    void shouldServeTheMessageIndexesThatEachClientWrites() throws IOException {
        String explicit = schema("""
                syntax = 'proto3'; message Event { repeated TagsEntry tags = 1;
                message TagsEntry { option map_entry = true; string key = 1; string value = 2; } message Credit {} }
                """, PROTOBUF);
        int counting = register("indexes", explicit);
        other.send("POST /subjects/indexes?normalize=true", explicit).fails(40403, "normalize.schemas=false");
        assertThat(id(other.send("POST /subjects/indexes?normalize=true&deleted=true", explicit)))
                .isEqualTo(counting);
        int skipping = id(http.send("POST /subjects/indexes/versions?normalize=true", explicit));
        byte[] compiled =
                descriptor(counting).toBuilder().clearSourceCodeInfo().build().toByteArray();
        String serialized = schema(Base64.getEncoder().encodeToString(compiled), PROTOBUF);

        assertThat(text("/schemas/ids/" + counting)).containsSubsequence("message TagsEntry", "message Credit");
        assertThat(descriptor(counting).getMessageType(0).getNestedType(1).getName())
                .isEqualTo("Credit");
        assertThat(text("/schemas/ids/" + skipping)).doesNotContain("TagsEntry");
        assertThat(descriptor(skipping).getMessageType(0).getNestedType(0).getName())
                .isEqualTo("Credit");
        assertThat(register("indexes", serialized)).isEqualTo(counting);
        assertThat(id(http.with("User-Agent", "axios/1").send("POST /subjects/indexes/versions", serialized)))
                .isEqualTo(skipping);
        register("only-skipping", schema(text("/schemas/ids/" + skipping), PROTOBUF));
        assertThat(id(other.send("POST /subjects/only-skipping", serialized))).isEqualTo(skipping);
        other.send("POST /subjects/only-skipping", explicit).fails(40403, "normalize.schemas=true");
    }

    private FileDescriptorProto descriptor(int id) throws IOException {
        return FileDescriptorProto.parseFrom(
                Base64.getDecoder().decode(text("/schemas/ids/" + id + "?format=serialized")));
    }

    @Test
    void shouldServeASchemaByTheGuidThatClientsCompute() {
        String guid = "23036e04-9f40-034a-ca05-8ec586f6077d";
        String note = avro("Note", "{'name':'text','type':'string'}");
        other.send("GET /schemas/guids/" + guid).fails(40403, "GUID");
        int id = register("guid", note);

        http.with("Confluent-Accept-Unknown-Properties", "true")
                .send("POST /subjects/guid/versions", note)
                .is("{'id':" + id + ",'guid':'" + guid + "'}");
        http.send("DELETE /subjects/guid").ok();
        assertThat(text("/schemas/guids/" + guid)).isEqualTo(text("/schemas/ids/" + id));
        http.send("DELETE /subjects/guid?permanent=true").ok();
        other.send("GET /schemas/guids/" + guid).fails(40403, "GUID");
    }

    @Test
    void shouldFindAnImportedSchemaThatItCannotParseAndRestoreADeletedVersion() {
        String imported = schema("{'minLength':-1}", JSON, "'id':8000", "'version':1");
        http.send("PUT /mode/flawed", "{'mode':'IMPORT'}").ok();
        register("flawed", imported);

        assertThat(register("flawed", schema("{'minLength':-1}", JSON))).isEqualTo(8000);
        other.send("POST /subjects/flawed", schema("{'minLength':-2}", JSON)).fails(42201, "minLength");
        http.send("DELETE /subjects/flawed").ok();
        http.send("POST /subjects/flawed/versions", imported).ok();
        other.send("GET /subjects/flawed/versions").is("[1]");
    }

    @Test
    void shouldNeedNoReferenceForBuiltInImports() {
        assertThat(register("built-in", schema("""
                syntax = 'proto3';
                import 'google/protobuf/timestamp.proto';
                import 'google/type/date.proto';
                import 'confluent/meta.proto';
                import 'confluent/type/decimal.proto';
                message M { google.protobuf.Timestamp a = 1; google.type.Date b = 2; confluent.type.Decimal c = 3; }
                """, PROTOBUF))).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"PROTOBUF, message Typed {}", "JSON, {}"})
    void shouldReturnTheSchemaType(String type, String text) {
        String body = schema(text, "'schemaType':'" + type + "'");
        int id = register("typed" + type, body);

        assertThat(List.of(
                        other.send("GET /schemas/ids/" + id),
                        other.send("GET /subjects/typed" + type + "/versions/1"),
                        other.send("POST /subjects/typed" + type, body)))
                .map(reply -> reply.ok().get("schemaType").stringValue())
                .containsOnly(type);
    }

    @Test
    void shouldShareAnIdAcrossSubjects() {
        int id = register("one", avro("Shared", ""));

        assertThat(id(other.send("POST /subjects/two/versions", avro("Shared", ""))))
                .isEqualTo(id);
        assertThat(register("three", avro("Unshared", ""))).isNotEqualTo(id);
        http.send("GET /schemas/ids/" + id + "/subjects").is("['one','two']");
        http.send("GET /schemas/ids/" + id + "/versions?offset=1").is("[{'subject':'two','version':1}]");
    }

    @Test
    void shouldAcceptMinusOneAndAnEscapedSlash() {
        register("a%2Fb+%C3%A4", avro("Slash", ""));
        register("a%2Fb+ä", avro("Slash", OPTIONAL));

        assertThat(other.send("GET /subjects/a%2fb%2B%C3%A4/versions/-1").body())
                .startsWith("{\"subject\":\"a/b+ä\",\"version\":2,");
    }

    @Test
    void shouldNameTheLevelDifferentlyInGetAndPut() {
        http.send("GET /config").is("{'compatibilityLevel':'BACKWARD_TRANSITIVE'}");
        http.send("PUT /config/level", "{'compatibility':'FULL'}").is("{'compatibility':'FULL'}");
        other.send("GET /config/level").is("{'compatibilityLevel':'FULL'}");
        http.send("DELETE /config/level").is("{'compatibilityLevel':'FULL'}");
        other.send("GET /config/level").fails(40408, "level");
        other.send("GET /config/level?defaultToGlobal=true").is("{'compatibilityLevel':'BACKWARD_TRANSITIVE'}");
    }

    @Test
    void shouldKeepASoftDeletedSchemaReadableById() {
        int id = register("gone", avro("Gone", ""));
        other.send("DELETE /subjects/gone").is("[1]");

        other.send("GET /subjects/gone/versions/1").fails(40401, "gone");
        assertThat(text("/schemas/ids/" + id)).contains("Gone");
        assertThat(other.send("GET /subjects/gone/versions/1?deleted=true").body())
                .contains("\"deleted\":true");
    }

    @Test
    void shouldRepeatAnImportAndImportASchemaUnderTwoIds() {
        for (int id : List.of(5000, 5000, 6000)) {
            http.send("PUT /mode/import" + id + "?force=true", "{'mode':'IMPORT'}")
                    .ok();
            assertThat(register("import" + id, avro("Twice", "", "'version':7", "'id':" + id)))
                    .isEqualTo(id);
            other.send("GET /subjects/import" + id + "/versions").is("[7]");
        }
        http.send("POST /subjects/import5000/versions", avro("Other", "", "'id':6000"))
                .fails(42205, "6000");
    }

    @Test
    void shouldMatchAReorderedJsonSchemaInsteadOfFailing() {
        String reordered = schema("{'type':'integer','minimum':5}", JSON);
        int id = register("sorted", schema("{'minimum':5,'type':'integer'}", JSON));

        assertThat(id(other.send("POST /subjects/sorted", reordered))).isEqualTo(id);
        http.send("PUT /mode/sorted", "{'mode':'READONLY'}").ok();
        assertThat(register("sorted", reordered)).isEqualTo(id);
        http.send("DELETE /mode/sorted").ok();
        int wider = register("sorted", schema("{'minimum':4,'type':'integer'}", JSON));
        assertThat(register("sorted", reordered)).isEqualTo(id);
        assertThat(register("sorted", schema("{'type':'integer','minimum':4}", JSON)))
                .isNotEqualTo(wider);
    }

    @Test
    void shouldStoreAndApplyTheSettingNormalize() {
        String unsorted = schema("{'type':'integer','maximum':5}", JSON);
        int before = register("normal", unsorted);
        http.send("PUT /config/normal", "{'normalize':true}").is("{'normalize':true}");
        http.send("PUT /config/normal", "{'compatibility':'NONE'}").ok();

        other.send("GET /config/normal").is("{'compatibilityLevel':'NONE','normalize':true}");
        assertThat(register("normal", schema("{'maximum':5,'type':'integer'}", JSON)))
                .isEqualTo(before);
        assertThat(text("/schemas/ids/" + register("normal", unsorted.replace('5', '6'))))
                .containsSubsequence("maximum", "type");
        http.send("DELETE /config/normal").ok();
        other.send("GET /config/normal").fails(40408, "normal");
    }

    @Test
    void shouldServeAnImportedGuid() {
        String guid = "00000000-0000-0007-0000-000000000007";
        http.send("PUT /mode/tagged", "{'mode':'IMPORT'}").ok();
        register("tagged", avro("Tagged", "", "'id':9000"));
        other.send("GET /schemas/guids/" + guid).fails(40403, "GUID");

        register("tagged", avro("Tagged", "", "'id':9000", "'guid':'" + guid + "'"));

        assertThat(other.with("Confluent-Accept-Unknown-Properties", "true")
                        .send("GET /schemas/guids/" + guid)
                        .body())
                .contains("Tagged", guid);
    }

    @Test
    void shouldExplainWhyAnOpenObjectCannotGainAProperty() {
        register("open", schema("{'type':'object'}", JSON));

        var reply = http.send(
                "POST /subjects/open/versions",
                schema("{'type':'object','properties':{'city':{'type':'string'}}}", JSON));
        reply.fails(409, "city");
        reply.fails(409, "additionalProperties");
    }
}

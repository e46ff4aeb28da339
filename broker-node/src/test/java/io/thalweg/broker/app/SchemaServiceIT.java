package io.thalweg.broker.app;

import static io.thalweg.broker.app.RawSchemas.avro;
import static io.thalweg.broker.app.RawSchemas.outcome;
import static io.thalweg.broker.app.RawSchemas.referencing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.thalweg.proto.v1.ImportSchemasRequest;
import io.thalweg.proto.v1.ImportSchemasResponse;
import io.thalweg.proto.v1.ListSchemasRequest;
import io.thalweg.proto.v1.ListSubjectsRequest;
import io.thalweg.proto.v1.SchemaVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules and ACLs of the registry. Each test has its own subjects. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SchemaServiceIT {
    private final EnforcingBroker broker;
    private final RawSchemas admin;

    SchemaServiceIT(@TempDir Path directory) throws Exception {
        broker = new EnforcingBroker(directory);
        admin = new RawSchemas(broker.admin());
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    /** Each schema fails one check: reading version 2 or 1, and being read by version 2 or 1. */
    @ParameterizedTest
    @CsvSource({
        "NONE, ok ok ok ok",
        "BACKWARD, 409 ok ok ok",
        "BACKWARD_TRANSITIVE, 409 409 ok ok",
        "FORWARD, ok ok 409 ok",
        "FORWARD_TRANSITIVE, ok ok 409 409",
        "FULL, 409 ok 409 ok",
        "FULL_TRANSITIVE, 409 409 409 409"
    })
    void shouldApplyTheLevel(String level, String expected) {
        admin.level(level, "NONE");
        admin.register(level, avro("R", "one:int"));
        admin.register(level, avro("R", "two:int"));
        admin.level(level, level);

        Stream<String> outcomes = Stream.of(
                        avro("R", "one:int", "two:int?"),
                        avro("R", "one:int?", "two:int"),
                        avro("R", "one:int?"),
                        avro("R", "two:int?"))
                .map(schema -> outcome(
                        () -> admin.delete(level, admin.register(level, schema).getVersion(), false)));

        assertThat(outcomes).containsExactly(expected.split(" ", -1));
    }

    @Test
    void shouldCompareWithAllVersionsByDefault() {
        admin.register("replayed", avro("R", "price:int"));
        admin.register("replayed", avro("R"));

        assertThat(outcome(() -> admin.register("replayed", avro("R", "price:boolean?"))))
                .isEqualTo("409");
    }

    @Test
    void shouldAddAKeySchemaOnlyToASubjectWithItsOwnLevel() {
        SchemaVersion first = admin.register("carts-key", avro("Cart", "id:int"));
        var wider = avro("Cart", "id:int", "shop:int?");

        assertThatThrownBy(() -> admin.register("carts-key", wider))
                .hasMessageContainingAll("every key", "schema config carts-key");

        admin.level("carts-key", "BACKWARD");
        assertThat(admin.register("carts-key", wider).getVersion()).isEqualTo(2);
        admin.level("carts-key", "");
        assertThat(admin.register("carts-key", avro("Cart", "id:int")).getId()).isEqualTo(first.getId());
        assertThat(admin.register("carts-key", wider).getVersion()).isEqualTo(2);
    }

    @Test
    void shouldNameTheFieldOfAnIncompatibleSchema() {
        admin.register("staff", avro("Employee"));

        assertThatThrownBy(() -> admin.register("staff", avro("Employee", "age:int")))
                .hasMessageContainingAll("BACKWARD", "Employee.age", "default", "version 1");
    }

    @Test
    void shouldDeleteInTwoStepsAndKeepWhatIsReferenced() {
        int id = admin.register("part", avro("Part")).getId();
        admin.register("whole", referencing("Whole", "Part", "part"));

        assertThat(admin.delete("part", 1, false)).isEqualTo("42206");
        assertThat(admin.delete("whole", 0, true)).isEqualTo("40405");
        assertThat(admin.delete("whole", 1, true)).isEqualTo("40407");
        assertThat(admin.delete("whole", 2, false)).isEqualTo("40402");
        assertThat(admin.delete("whole", -1, false)).isEqualTo("ok");
        assertThat(admin.delete("whole", 1, false)).isEqualTo("40406");
        assertThat(admin.delete("whole", 0, false)).isEqualTo("40404");
        assertThat(admin.delete("part", 0, false)).isEqualTo("ok");
        assertThat(admin.delete("part", 0, true)).isEqualTo("42206");
        assertThat(outcome(() -> admin.get("part", 1))).isEqualTo("40401");
        assertThat(outcome(() -> admin.get(id))).isEqualTo("ok");
        assertThat(admin.delete("whole", 0, true)).isEqualTo("ok");
        assertThat(admin.delete("part", 0, true)).isEqualTo("ok");
        assertThat(outcome(() -> admin.get(id))).isEqualTo("40403");
    }

    @Test
    void shouldNotDeleteASecondVersionOnARetry() {
        admin.register("retried", avro("R"));
        admin.register("retried", avro("R", "a:int?"));
        admin.delete("retried", -1, false);
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("thalweg-attempt", Metadata.ASCII_STRING_MARSHALLER), new UUID(1, 1) + "/2");
        var retry = new RawSchemas(new RawClient(ClientInterceptors.intercept(
                admin.client().channel(), MetadataUtils.newAttachHeadersInterceptor(headers))));

        assertThat(retry.delete("retried", -1, false)).isEqualTo("42202");
        assertThat(retry.delete("retried", 2, false)).isEqualTo("ok");
        assertThat(admin.get("retried", -1).getVersion()).isEqualTo(1);
    }

    @Test
    void shouldServeKnownSchemasButChangeNothingWhileReadOnly() {
        SchemaVersion first = admin.register("frozen", avro("R"));
        admin.mode("frozen", "READONLY");

        assertThat(admin.register("frozen", avro("R"))).isEqualTo(first);
        assertThat(List.of(
                        outcome(() -> admin.register("frozen", avro("R", "a:int?"))),
                        admin.delete("frozen", 0, false),
                        admin.level("frozen", "NONE"),
                        admin.mode("frozen", "IMPORT")))
                .containsOnly("42205");
        assertThat(admin.mode("frozen", "")).isEqualTo("ok");
    }

    @Test
    void shouldLetTopicAclsReachReferencedSchemasAndNoOthers() throws Exception {
        int money = admin.register("common/money", avro("Money")).getId();
        int unreferenced =
                admin.register("common/money", avro("Money", "cents:int?")).getId();
        int order = admin.register("orders-value", referencing("Order", "Money", "common/money"))
                .getId();
        admin.register("salaries-value", avro("Salary"));
        RawSchemas user = new RawSchemas(broker.user("ann", "READ TOPIC orders"));

        assertThat(user.get(order).getDependenciesList()).containsExactly(user.get("common/money", 1));
        assertThat(user.get(money).getVersion().getSubject()).isEmpty();
        assertThat(user.list(ListSchemasRequest.newBuilder()))
                .extracting(SchemaVersion::getId)
                .containsExactly(order);
        assertThat(user.list(ListSchemasRequest.newBuilder().setCreationOrder(true)))
                .extracting(SchemaVersion::getId)
                .containsExactly(money, order);
        assertThat(user.stub()
                        .listSubjects(ListSubjectsRequest.getDefaultInstance())
                        .getSubjectsCount())
                .isEqualTo(1);
        assertThatThrownBy(() -> user.get(unreferenced))
                .hasMessageContaining("PERMISSION_DENIED")
                .hasMessageNotContaining("money");
        assertThat(outcome(() -> user.register("orders-key", avro("Key")))).isEqualTo("FORBIDDEN");

        broker.allow("ann", "WRITE TOPIC orders");
        assertThat(List.of(
                        outcome(() -> user.register("orders-key", referencing("Key", "Salary", "salaries-value"))),
                        user.level("orders-value", "NONE"),
                        user.delete("orders-value", 0, false)))
                .containsOnly("FORBIDDEN");
        assertThat(user.register("orders-key", referencing("Key", "Money", "common/money"))
                        .getVersion())
                .isEqualTo(1);

        broker.allow("ann", "ALL TOPIC orders");
        admin.mode("orders-imported", "IMPORT");
        assertThat(List.of(
                        user.level("", "NONE"),
                        user.mode("orders-new", "IMPORT"),
                        user.mode("orders-imported", "READWRITE")))
                .containsOnly("FORBIDDEN");
    }

    @Test
    void shouldImportAndListInPages() {
        List<SchemaVersion> versions = IntStream.range(0, 600)
                .mapToObj(number -> SchemaVersion.newBuilder()
                        .setSubject("paged/" + (999 - number))
                        .setVersion(1)
                        .setId(50_000 - number)
                        .setSchema((number == 0 ? avro("Base") : referencing("R" + number, "Base", "paged/999"))
                                .toBuilder().setType("AVRO"))
                        .build())
                .toList();

        assertThat(outcome(() -> importAll(versions))).isEqualTo("INVALID_REQUEST");
        assertThat(importAll(versions.subList(0, 400)).getAdded()).isEqualTo(400);
        assertThat(importAll(versions.subList(300, 600)).getAdded()).isEqualTo(200);

        var request = ListSchemasRequest.newBuilder().setPrefix("paged/").setIncludeText(true);
        assertThat(admin.list(request.clone().setCreationOrder(true))).isEqualTo(versions);
        assertThat(admin.list(request))
                .extracting(SchemaVersion::getSubject)
                .hasSize(600)
                .isSorted();
        assertThat(admin.list(request.setReferencing(versions.get(1).getSchema().getReferences(0))))
                .hasSize(599);
        var subjects = ListSubjectsRequest.newBuilder().setPrefix("paged/");
        subjects.setPageToken(admin.stub().listSubjects(subjects.build()).getNextPageToken());
        assertThat(admin.stub().listSubjects(subjects.build()).getSubjectsCount())
                .isEqualTo(100);
        assertThat(admin.register("after-import", avro("Later")).getId()).isGreaterThan(50_000);
    }

    @Test
    void shouldImportASchemaThatItCannotParseWithAWarning() {
        var version = SchemaVersion.newBuilder()
                .setSubject("foreign")
                .setVersion(3)
                .setId(70_000)
                .setSchema(avro("R", "a:unknown"))
                .build();

        assertThat(importAll(List.of(version)).getWarningsList())
                .singleElement()
                .asString()
                .contains("foreign");
        assertThat(admin.get(70_000).getVersion().getSchema().getText())
                .isEqualTo(version.getSchema().getText());
        assertThatThrownBy(() -> admin.register("foreign", avro("R")))
                .hasMessageContaining("schema 70000 cannot be parsed");
    }

    private ImportSchemasResponse importAll(List<SchemaVersion> versions) {
        return admin.stub()
                .importSchemas(ImportSchemasRequest.newBuilder()
                        .addAllVersions(versions)
                        .build());
    }
}

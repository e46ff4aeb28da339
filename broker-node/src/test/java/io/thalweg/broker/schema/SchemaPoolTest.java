package io.thalweg.broker.schema;

import static io.thalweg.broker.schema.SchemaFormat.AVRO;
import static io.thalweg.broker.schema.SchemaFormat.JSON;
import static io.thalweg.broker.schema.TestSchemas.parse;
import static io.thalweg.broker.schema.TestSchemas.record;
import static io.thalweg.broker.schema.TestSchemas.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.broker.schema.format.SchemaException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SchemaPoolTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final AtomicLong nanos = new AtomicLong();

    @Test
    void shouldStopChecksThatWouldTakeYearsAndFreeTheirThreads() {
        String defaults = record("T0", "");
        for (int level = 0; level < 60; level++) {
            defaults = record(
                    "T" + (level + 1),
                    "{'name':'a','default':{},'type':%s},{'name':'b','default':{},'type':'T%d'}"
                            .formatted(defaults, level));
        }
        String unions = IntStream.range(0, 60)
                .mapToObj(level ->
                        "'%d':{'anyOf':[{'$ref':'#/$defs/%2$d'},{'$ref':'#/$defs/%2$d'}]},".formatted(level, level + 1))
                .collect(Collectors.joining("", "{'$ref':'#/$defs/0','$defs':{", "'60':false}}"));
        Map<ParsedSchema, ParsedSchema> pairs = Map.of(
                parse(AVRO, defaults), parse(AVRO, record("T60", "")),
                parse(JSON, unions), parse(JSON, "{'type':'string'}"));

        try (SchemaPool pool = new SchemaPool(() -> nanos.addAndGet(100_000))) {
            pairs.forEach((reader, writer) ->
                    assertFails(pool.submit(checker -> checker.check(reader, writer)), Kind.TOO_SLOW));

            assertThat(pool.submit(checker -> checker.parse(source(AVRO, "'int'"))))
                    .succeedsWithin(PATIENCE);
        }
    }

    @Test
    void shouldStopTheValidationAgainstTheMetaSchema() {
        SchemaSource invalidAtTheEnd = source(JSON, "{'allOf':[" + "{},".repeat(1_000) + "1]}");
        try (SchemaPool pool = new SchemaPool(() -> nanos.addAndGet(100_000_000))) {
            assertFails(pool.submit(checker -> checker.parse(invalidAtTheEnd)), Kind.TOO_SLOW);
        }
    }

    @Test
    void shouldRestartTheTimeOnlyAtTheFirstUseOfAFormat() {
        try (SchemaPool pool = new SchemaPool(nanos::get)) {
            for (SchemaSource small :
                    List.of(source(AVRO, "'int'"), source(JSON, "{}"), source(SchemaFormat.PROTOBUF, "message M {}"))) {
                Function<SchemaChecker, ParsedSchema> late = checker -> {
                    nanos.addAndGet(
                            Duration.ofSeconds(SchemaPool.TIMEOUT_SECONDS + 1).toNanos());
                    return checker.parse(small);
                };

                assertThat(pool.submit(late)).succeedsWithin(PATIENCE);
                assertFails(pool.submit(late), Kind.TOO_SLOW);
            }
        }
    }

    @Test
    void shouldRejectADefaultThatContainsItself() {
        ParsedSchema reader = parse(AVRO, record("R", "{'name':'a','type':'R','default':{}}"));
        try (SchemaPool pool = new SchemaPool(nanos::get)) {
            assertFails(pool.submit(checker -> checker.check(reader, parse(AVRO, record("R", "")))), Kind.INVALID);
        }
    }

    @Test
    void shouldBoundTheNumberAndTheAgeOfWaitingTasks() {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (SchemaPool pool = new SchemaPool(nanos::get)) {
            List<CompletableFuture<Boolean>> accepted = Stream.generate(() -> pool.submit(checker -> release.join()))
                    .limit(SchemaPool.THREADS + SchemaPool.MAX_WAITING_TASKS)
                    .toList();

            assertFails(pool.submit(checker -> true), Kind.BUSY);
            assertThat(accepted).noneMatch(CompletableFuture::isDone);
            nanos.set(Duration.ofSeconds(SchemaPool.TIMEOUT_SECONDS + 1).toNanos());
            release.complete(true);
            assertFails(accepted.get(accepted.size() - 1), Kind.BUSY);
        }
    }

    private static void assertFails(CompletableFuture<?> result, Kind kind) {
        assertThat(result)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        SchemaException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }
}

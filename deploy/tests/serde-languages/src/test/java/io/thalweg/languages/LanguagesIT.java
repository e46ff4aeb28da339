package io.thalweg.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.serde.Serde;
import io.thalweg.serde.jackson2.Jackson2Serde;
import io.thalweg.serde.json.JsonSerde;
import java.nio.ByteBuffer;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Runs twice: with Jackson's modules for Kotlin and parameter names, and without them. */
final class LanguagesIT {
    private static final boolean MODULES = !Boolean.getBoolean("without.modules");

    static Stream<Arguments> alwaysReadable() {
        var defaults = new Defaults("ada", 1999, true, 7);
        var mutable = new Mutable("ada", true, 7);
        return forBothVersions(
                defaults,
                mutable,
                new Nested(List.of(defaults), Map.of("a", mutable)),
                new NullableFlag(true),
                KotlinClassesKt.wrapped(1999),
                new JavaClasses.Plain(1999, true, 7, OffsetDateTime.parse("2026-03-01T23:30:00-05:00")),
                new JavaClasses.Forced(1999, true, 7),
                new JavaClasses.Bean(1999, true, 7),
                JavaClasses.JacksonBuilder.builder()
                        .cents(1999)
                        .isActive(true)
                        .xAxis(7)
                        .tag("gift")
                        .build());
    }

    static Stream<Arguments> readableWithModules() {
        return forBothVersions(
                new Required("ada", 1999),
                new RequiredFlag(true, 7),
                new RequiredText("a1"),
                new SomeDefaults("ada", 1999),
                new JavaClasses.Immutable(1999, true, 7));
    }

    private static Stream<Arguments> forBothVersions(Object... values) {
        return Stream.of(values).flatMap(value -> Stream.of(Arguments.of(2, value), Arguments.of(3, value)));
    }

    @SuppressWarnings("unchecked")
    private static Serde<Object> serde(int jackson, Class<?> type) {
        return (Serde<Object>) (jackson == 2 ? Jackson2Serde.of(type) : JsonSerde.of(type));
    }

    private static Object roundTrip(int jackson, Object value) {
        Serde<Object> serde = serde(jackson, value.getClass());
        return serde.deserialize("t", ByteBuffer.wrap(serde.serialize("t", value)));
    }

    @ParameterizedTest
    @MethodSource("alwaysReadable")
    void shouldReadWhatItWrote(int jackson, Object value) {
        assertThat(roundTrip(jackson, value)).as("Jackson %d", jackson).isEqualTo(value);
    }

    @ParameterizedTest
    @MethodSource("readableWithModules")
    void shouldReadWhatItWroteOrAskForAConstructor(int jackson, Object value) {
        if (MODULES || jackson == 3 && value instanceof JavaClasses.Immutable) {
            assertThat(roundTrip(jackson, value)).as("Jackson %d", jackson).isEqualTo(value);
        } else {
            assertThatThrownBy(() -> roundTrip(jackson, value), "Jackson %d, %s", jackson, value)
                    .hasMessageContaining("Creator");
        }
    }

    @ParameterizedTest
    @MethodSource({"alwaysReadable", "readableWithModules"})
    void shouldWriteTheBytesOfEarlierReleases(int jackson, Object value) throws Exception {
        String released = jackson == 3
                ? JsonMapper.builder().build().writeValueAsString(value)
                : com.fasterxml.jackson.databind.json.JsonMapper.builder()
                        .findAndAddModules()
                        .disable(com.fasterxml.jackson.databind.SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                        .build()
                        .writeValueAsString(value);

        assertThat(serde(jackson, value.getClass()).serialize("t", value))
                .asString(UTF_8)
                .isEqualTo(released);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldUseTheDefaultOfAnAbsentProperty(int jackson) {
        Class<?> type = MODULES ? SomeDefaults.class : Defaults.class;

        assertThat(serde(jackson, type).deserialize("t", UTF_8.encode("{\"@type\":\"Defaults\",\"customer\":\"ada\"}")))
                .isEqualTo(MODULES ? new SomeDefaults("ada", 5) : new Defaults("ada", 0, false, 0));
    }

    @Test
    void shouldAskForAConstructorIfABuilderIsNotJacksonized() {
        var value = JavaClasses.BuilderOnly.builder().cents(1999).isActive(true).build();

        assertThatThrownBy(() -> roundTrip(3, value)).hasMessageContaining("Creator");
        if (MODULES) {
            assertThat(roundTrip(2, value)).isEqualTo(value);
        } else {
            assertThatThrownBy(() -> roundTrip(2, value)).hasMessageContaining("Creator");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldRejectAClassWithoutGetters(int jackson) {
        assertThatThrownBy(() -> roundTrip(jackson, new JavaClasses.WithoutGetters(1999)))
                .hasMessageContainingAll("[cents]", "add public getters");
    }
}

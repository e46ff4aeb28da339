package io.thalweg.serde.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;

/** Not translated for Jackson 2, which needs another library for {@code java.time}. */
final class TimeOffsetTest {
    private static final OffsetDateTime TIME = OffsetDateTime.parse("2026-03-01T23:30:00-05:00");

    private static <T> T read(Class<T> type) {
        return JsonSerde.of(type).deserialize("t", UTF_8.encode("\"" + TIME + "\""));
    }

    @Test
    void shouldKeepTheOffsetOfATime() {
        assertThat(read(OffsetDateTime.class).toLocalDate()).isEqualTo(TIME.toLocalDate());
        assertThat(read(ZonedDateTime.class).getOffset()).isEqualTo(TIME.getOffset());
    }
}

package io.thalweg.serde.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.thalweg.client.testing.FakeSchemas;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class JsonSerdeTest {
    /** A value to carry. */
    record Order(String id, long cents, List<String> items) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Paid.class, name = "paid"))
    interface Event {}

    record Paid(long cents) implements Event {}

    interface Envelope<T> {
        T content();
    }

    record Signed<T>(T content, String by) implements Envelope<T> {}

    private final JsonSerde<Order> serde = JsonSerde.of(Order.class);

    @Test
    void shouldReadWhatItWrote() {
        Order order = new Order("o-1", 1250, List.of("oar", "rope"));
        byte[] json = serde.serialize("orders", order);

        assertThat(new String(json, StandardCharsets.UTF_8)).contains("\"id\":\"o-1\"");
        assertThat(serde.deserialize("orders", ByteBuffer.wrap(json))).isEqualTo(order);
        assertThat(serde.deserialize("orders", ByteBuffer.wrap(json).asReadOnlyBuffer()))
                .isEqualTo(order);
    }

    @Test
    void shouldKeepTheTypesOfElements() {
        JsonSerde<List<Event>> events = JsonSerde.of(new TypeReference<List<Event>>() {});

        byte[] json = events.serialize("events", List.of(new Paid(5)));

        assertThat(events.deserialize("events", ByteBuffer.wrap(json))).containsExactly(new Paid(5));
    }

    @Test
    void shouldWriteAllOfASubtypeOfAGenericType() {
        Signed<Event> signed = new Signed<>(new Paid(5), "ann");

        byte[] json = JsonSerde.of(new TypeReference<Envelope<Event>>() {}).serialize("events", signed);

        assertThat(JsonSerde.of(new TypeReference<Signed<Event>>() {}).deserialize("events", ByteBuffer.wrap(json)))
                .isEqualTo(signed);
    }

    @Test
    void shouldSkipPropertiesOfANewerWriter() {
        ByteBuffer json = StandardCharsets.UTF_8.encode("{\"id\":\"o\",\"cents\":1,\"items\":[],\"gift\":true}");

        assertThat(serde.deserialize("orders", json)).isEqualTo(new Order("o", 1, List.of()));
    }

    @Test
    void shouldRefuseWhatIsNoJson() {
        assertThatThrownBy(() -> serde.deserialize("orders", ByteBuffer.wrap(new byte[] {'x'})))
                .isInstanceOf(RuntimeException.class);
    }

    @Test
    void shouldWriteASchemaIdAndReadValuesWithOrWithoutOne() {
        var numbers = JsonSerde.of(Integer.class).registry(new FakeSchemas(), "{}");

        byte[] value = numbers.serialize("counts", 7);

        assertThat(value).containsExactly(0, 0, 0, 0, 1, '7');
        assertThat(numbers.deserialize("counts", ByteBuffer.wrap(value))).isEqualTo(7);
        assertThat(numbers.deserialize("counts", ByteBuffer.wrap(value, 5, 1))).isEqualTo(7);
    }

    @Test
    void shouldKeepEveryDigitOfAnUntypedDecimal() {
        String exact = "1234567890123456.78";
        ByteBuffer json = StandardCharsets.UTF_8.encode("[19.99," + exact + "]");
        List<Number> expected = List.of(19.99, new BigDecimal(exact));

        assertThat(JsonSerde.of(Object.class).deserialize("t", json)).isEqualTo(expected);
        assertThat(JsonSerde.of(Number[].class).deserialize("t", json)).containsExactlyElementsOf(expected);
        assertThat(JsonSerde.of(JsonNode.class).deserialize("t", json).toString())
                .isEqualTo("[19.99," + exact + "]");
    }

    @Test
    void shouldRoundNoDecimalWithTheMapperOfAFramework() {
        var restoring = JsonSerde.of(Order.class, JsonMapper.builder().build()).restoreFields();
        ByteBuffer json = StandardCharsets.UTF_8.encode("{\"id\":\"o\",\"cents\":19.99,\"items\":[]}");

        assertThatThrownBy(() -> restoring.deserialize("orders", json)).hasMessageContaining("lose its fraction");
    }

    @Test
    void shouldReplaceNoCharacter() {
        JsonSerde<String> texts = JsonSerde.of(String.class);
        for (String text : List.of(Character.toString(0xD83D) + "a", "a" + Character.toString(0xDE00))) {
            assertThat(texts.deserialize("t", ByteBuffer.wrap(texts.serialize("t", text))))
                    .isEqualTo(text);
        }
        assertThatThrownBy(() -> texts.deserialize("t", ByteBuffer.wrap(new byte[] {'"', (byte) 0xfc, 'l', '"'})))
                .hasMessageContaining("UTF-8");
    }
}

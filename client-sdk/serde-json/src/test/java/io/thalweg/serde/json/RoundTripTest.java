package io.thalweg.serde.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.testing.FakeSchemas;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.json.JsonMapper;

/** The classes have the shapes that Kotlin and Lombok generate. deploy/tests/serde-languages runs the compilers. */
@SuppressWarnings({"UnusedVariable", "UnusedMethod", "JavaUtilDate"}) // Jackson uses the members by reflection.
final class RoundTripTest {
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({@JsonSubTypes.Type(Payment.class), @JsonSubTypes.Type(Hidden.class), @JsonSubTypes.Type(Ping.class)})
    interface Event {}

    /** A Kotlin data class with defaults. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    static final class Payment implements Event {
        private final long cents;
        private final boolean isPaid;
        private final int xAxis;
        private final List<String> tags = new ArrayList<>();

        public Payment() {
            this(0, false, 0);
        }

        public Payment(long cents, boolean isPaid, int xAxis) {
            this.cents = cents;
            this.isPaid = isPaid;
            this.xAxis = xAxis;
        }

        public long getCents() {
            return cents;
        }

        public boolean isPaid() {
            return isPaid;
        }

        public int getXAxis() {
            return xAxis;
        }

        public List<String> getTags() {
            return List.copyOf(tags);
        }

        public long getTotal() {
            return 2 * cents;
        }
    }

    static final class Box<T> {
        public final List<T> content = new ArrayList<>();
    }

    /** Lombok's {@code @Value}. */
    static final class Account {
        private final boolean isActive;

        @JsonCreator
        Account(@JsonProperty("isActive") boolean isActive) {
            this.isActive = isActive;
        }

        public boolean isActive() {
            return isActive;
        }
    }

    /** Lombok's {@code @Jacksonized @Builder}. */
    @JsonDeserialize(builder = Built.Builder.class)
    static final class Built {
        private final boolean isActive;
        private final String label;

        private Built(boolean isActive) {
            this.isActive = isActive;
            this.label = isActive ? "on" : "off";
        }

        public boolean isActive() {
            return isActive;
        }

        public String getLabel() {
            return label;
        }

        @JsonPOJOBuilder(withPrefix = "")
        static final class Builder {
            private boolean isActive;

            public Builder isActive(boolean value) {
                isActive = value;
                return this;
            }

            public Built build() {
                return new Built(isActive);
            }
        }
    }

    @JsonDeserialize(builder = Noted.Builder.class)
    static final class Noted {
        private String note = "";

        public String getNote() {
            return note;
        }

        public void setNote(String note) {
            this.note = note;
        }

        static final class Builder {
            public Noted build() {
                return new Noted();
            }
        }
    }

    @JsonIgnoreProperties(value = "listed", allowGetters = true)
    static final class Excluded {
        public final int listed = Integer.parseInt("1");

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public final int readOnly = Integer.parseInt("1");

        @JsonIgnore
        private boolean isIgnored;

        private transient boolean isCached;

        public boolean isIgnored() {
            return isIgnored;
        }

        public boolean isCached() {
            return isCached;
        }
    }

    static final class Dated {
        private final Date day = new Date(0);

        @JsonFormat(pattern = "dd.MM.yyyy")
        public Date getDay() {
            return day;
        }
    }

    static final class Converted {
        private int isPaid;

        public boolean isPaid() {
            return isPaid == 1;
        }
    }

    static final class Derived {
        public final long cents;
        private final int isFree;

        @JsonCreator
        Derived(@JsonProperty("cents") long cents) {
            this.cents = cents;
            this.isFree = cents == 0 ? 1 : 0;
        }

        public boolean isFree() {
            return isFree == 1;
        }
    }

    /** The getter is computed, and only has the name of an unrelated field. */
    static final class Response {
        public int status;
        private String error = "";

        public boolean isError() {
            return status >= 400;
        }
    }

    /** Jackson cannot construct the derived value. */
    static final class Priced {
        public final long cents;
        private final Price _price;

        @JsonCreator
        Priced(@JsonProperty("cents") long cents) {
            this.cents = cents;
            this._price = () -> cents / 100.0;
        }

        public Price getPrice() {
            return _price;
        }
    }

    interface Price {
        double getEuros();
    }

    static final class Shared {
        private static final Shared EURO = new Shared();
        private String _name = "euro";

        @JsonCreator
        static Shared of(@JsonProperty("code") String code) {
            return EURO;
        }

        public String getName() {
            return _name;
        }
    }

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    @JsonPropertyOrder({"first", "second"})
    static final class Pair {
        private final int first = Integer.parseInt("0");
        public int second;

        public int getFirst() {
            return first;
        }
    }

    static final class Hidden implements Event {
        private long cents = 1999;
    }

    record Ping() implements Event {}

    @SuppressWarnings("ArrayRecordComponent")
    record Numbers(
            long cents, Integer count, BigInteger big, long[] all, List<Long> list, double rate, Hidden hidden) {}

    private static Payment payment() {
        Payment payment = new Payment(1999, true, 7);
        payment.tags.add("gift");
        return payment;
    }

    private static <T> void assertRoundTrip(Serde<T> serde, T value) {
        assertThat(serde.deserialize("t", ByteBuffer.wrap(serde.serialize("t", value))))
                .usingRecursiveComparison()
                .isEqualTo(value);
    }

    private static <T> T read(Class<T> type, String json) {
        return JsonSerde.of(type).deserialize("t", UTF_8.encode(json.replace('\'', '"')));
    }

    @Test
    void shouldReadPropertiesThatHaveNoSetter() {
        assertRoundTrip(JsonSerde.of(Payment.class), payment());
        assertRoundTrip(JsonSerde.of(Payment.class).registry(new FakeSchemas(), "{}"), payment());
    }

    @Test
    void shouldReadThemInNestedGenericAndPolymorphicTypes() {
        Box<Event> box = new Box<>();
        box.content.add(payment());

        assertRoundTrip(JsonSerde.of(new TypeReference<Map<String, Box<Event>>>() {}), Map.of("a", box));
    }

    @Test
    void shouldReadAPropertyWhoseParameterOrBuilderMethodHasAnotherName() {
        assertRoundTrip(JsonSerde.of(Account.class), new Account(true));
        assertRoundTrip(JsonSerde.of(Built.class), new Built(true));
        assertThat(read(Account.class, "{'isActive':true}").isActive()).isTrue();
        assertThat(read(Built.class, "{'isActive':true}").isActive()).isTrue();
    }

    @Test
    void shouldRejectASettablePropertyThatTheBuilderWouldDrop() {
        assertThatThrownBy(() -> read(Noted.class, "{'note':'gift'}"))
                .hasMessageContainingAll("'note'", "Noted", "add a method to the builder");
        assertRoundTrip(JsonSerde.of(Noted.class), new Noted());
        assertThat(read(Built.class, "{'active':true,'label':'on','added':1}").getLabel())
                .isEqualTo("on");
    }

    @Test
    void shouldApplyTheAnnotationsOfTheGetter() {
        assertThat(read(Dated.class, "{'day':'02.01.1970'}").getDay()).hasTime(86_400_000);
    }

    @Test
    void shouldNotSetExcludedOrDerivedFields() {
        assertThat(read(Excluded.class, "{'listed':2,'readOnly':2,'ignored':true,'cached':true}"))
                .usingRecursiveComparison()
                .isEqualTo(new Excluded());
        assertRoundTrip(JsonSerde.of(Derived.class), new Derived(0));
    }

    @Test
    void shouldNotModifyTheResultOfAFactoryMethod() {
        assertThat(read(Shared.class, "{'code':'EUR','name':'old'}").getName()).isEqualTo("euro");
    }

    @Test
    void shouldKeepThePositionsInAnArray() {
        Pair pair = read(Pair.class, "[1,2]");

        assertThat(List.of(pair.getFirst(), pair.second)).containsExactly(1, 2);
    }

    @Test
    void shouldReadAPropertyThatCannotBeSetIfItHasTheWrittenValue() {
        var responses = JsonSerde.of(new TypeReference<List<Response>>() {});
        Response response = new Response();
        response.status = 500;

        assertRoundTrip(responses, List.of(response));
        assertRoundTrip(responses, List.of(new Response()));
        assertThat(read(Priced.class, "{'cents':1950,'price':{'euros':19.50}}").cents)
                .isEqualTo(1950);
        assertThatThrownBy(() -> responses.deserialize("t", UTF_8.encode("[{\"error\":true}]")))
                .hasMessageContaining("'error'");
        assertThatThrownBy(() -> read(Priced.class, "{'cents':1950,'price':{'euros':20}}"))
                .hasMessageContaining("Price");
    }

    @Test
    void shouldWriteButNotReadAPropertyThatCannotBeSet() {
        Converted paid = new Converted();
        paid.isPaid = 1;
        byte[] json = JsonSerde.of(Converted.class).serialize("t", paid);

        assertThatThrownBy(() -> read(Converted.class, new String(json, UTF_8)))
                .hasMessageContainingAll("'paid'", "Converted", "the field isPaid has another type", "add a setter");
    }

    @Test
    void shouldRejectAnObjectThatWouldLoseAllItsFields() {
        var events = JsonSerde.of(new TypeReference<List<Event>>() {});

        assertThatThrownBy(() -> JsonSerde.of(Hidden.class).serialize("t", new Hidden()))
                .hasMessageContainingAll("Hidden", "[cents]", "add public getters");
        assertThatThrownBy(() -> events.serialize("t", List.of(new Hidden()))).hasMessageContaining("[cents]");
        assertRoundTrip(events, List.of(new Ping()));
        assertRoundTrip(JsonSerde.of(Numbers.class), read(Numbers.class, "{}"));
    }

    @Test
    void shouldRejectAFractionForAnInteger() {
        for (String property : List.of("'cents':%s", "'count':%s", "'big':%s", "'all':[1,%s]", "'list':[%s]")) {
            String json = "{" + property + "}";

            assertThatThrownBy(() -> read(Numbers.class, json.formatted("19.99")), json)
                    .hasMessageContainingAll("19.99 would lose its fraction", "BigDecimal");
            assertThat(read(Numbers.class, json.formatted("19.0")))
                    .usingRecursiveComparison()
                    .isEqualTo(read(Numbers.class, json.formatted("19")));
        }
        assertThatThrownBy(() -> read(Event.class, "{'cents':19.99,'@type':'RoundTripTest$Payment'}"))
                .hasMessageContaining("would lose its fraction");
        assertThat(read(Long.class, "9007199254740993.0")).isEqualTo(9007199254740993L);
    }

    @Test
    void shouldRejectNullButNotAnAbsentValueForAPrimitive() {
        for (String json : List.of("{'cents':null}", "{'rate':null}", "{'all':[null]}")) {
            assertThatThrownBy(() -> read(Numbers.class, json), json).hasMessageContaining("null");
        }
        assertThat(read(Numbers.class, "{'count':null}").cents()).isZero();
    }

    @Test
    void shouldRejectOverflowAndTrailingTokens() {
        assertThatThrownBy(() -> read(Numbers.class, "{'count':2147483648}")).hasMessageContaining("out of range");
        assertThatThrownBy(() -> read(Numbers.class, "{'cents':1e30}")).hasMessageContaining("out of range");
        assertThatThrownBy(() -> read(Numbers.class, "{} {}")).hasMessageContaining("Trailing token");
    }

    @Test
    void shouldUseAGivenMapperAsItIsUnlessAskedToRestoreFields() {
        var plain = JsonSerde.of(Payment.class, JsonMapper.builder().build());
        String json = "{\"@type\":\"RoundTripTest$Payment\",\"paid\":true}";

        assertRoundTrip(plain.restoreFields(), payment());
        assertThat(plain.deserialize("t", UTF_8.encode(json)).isPaid()).isFalse();
    }
}

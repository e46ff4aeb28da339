package io.thalweg.spring.autoconfigure;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/** A polymorphic type whose subtypes differ only in their type ids. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Event.Paid.class, name = "paid"),
    @JsonSubTypes.Type(value = Event.Refunded.class, name = "refunded")
})
interface Event {
    String PAID = "{'type':'paid','cents':5}";
    String REFUNDED = "{'type':'refunded','cents':5}";
    String BOTH = "[" + PAID + "," + REFUNDED + "]";

    static List<Event> both() {
        return List.of(new Paid(5), new Refunded(5));
    }

    record Paid(int cents) implements Event {}

    record Refunded(int cents) implements Event {}

    record Envelope<T>(T content) {}
}

package io.thalweg.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.api.listener.Output;
import io.thalweg.spring.ThalwegBatch;
import io.thalweg.spring.ThalwegHeaders;
import io.thalweg.spring.ThalwegListener;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.Payload;

/** Each parameter type receives what it does in Spring for Apache Kafka, or fails the start. */
final class ListenerParametersTest {
    private final OfflineApplication application;

    ListenerParametersTest() throws IOException {
        application = new OfflineApplication();
    }

    @AfterEach
    void stop() throws IOException {
        application.close();
    }

    static class Records {
        @ThalwegListener(topics = "optional", sendTo = "out")
        String optional(Optional<String> order) {
            return order.orElse("tombstone");
        }

        @ThalwegListener(topics = "array", sendTo = "out")
        String array(List<Event> events) {
            return events.toString();
        }

        @ThalwegListener(topics = "primitive", sendTo = "out")
        String primitive(boolean paid) {
            return "paid " + paid;
        }

        @ThalwegListener(topics = "both", sendTo = "out")
        String both(@Payload String order, ConsumerRecord<String, ?> record) {
            return order + " " + record.key();
        }

        @ThalwegListener(topics = "message", sendTo = "out")
        String message(Message<Event> message) {
            return message.getPayload() + " " + message.getHeaders().get(ThalwegHeaders.OFFSET);
        }

        @ThalwegListener(topics = "metadata", sendTo = "out")
        String metadata(
                @Header(ThalwegHeaders.RECEIVED_KEY) String key,
                @Header("kafka_receivedTopic") String topic,
                @Header(ThalwegHeaders.RECEIVED_PARTITION) int partition,
                @Header(ThalwegHeaders.OFFSET) long offset) {
            return key + " " + topic + " " + partition + " " + offset;
        }

        @ThalwegListener(topics = "header", sendTo = "out")
        String header(
                String order,
                @Header int count,
                @Header("count") byte[] raw,
                @Header("absent") Optional<String> absent,
                @Header(name = "absent", defaultValue = "${limit:9}") long limit) {
            return order + " " + count + " " + raw.length + " " + absent + " " + limit;
        }

        @ThalwegListener(topics = "required", sendTo = "out")
        String required(@Header("absent") String absent) {
            return absent;
        }

        @ThalwegListener(topics = "headers", sendTo = "out")
        String headers(String order, @Headers Map<String, Object> headers) {
            return headers.get(ThalwegHeaders.GROUP_ID) + " " + headers.containsKey("count");
        }
    }

    static class Batches {
        @ThalwegBatch
        @ThalwegListener(topics = "values", sendTo = "out")
        String values(List<Event> events, @Header(ThalwegHeaders.OFFSET) List<Long> offsets) {
            return events + " " + offsets;
        }

        @ThalwegBatch
        @ThalwegListener(topics = "array", sendTo = "out")
        String array(String[] orders) {
            return String.join("+", orders);
        }

        @ThalwegBatch
        @ThalwegListener(topics = "stream", sendTo = "out")
        String stream(Stream<String> orders) {
            return orders.collect(Collectors.joining("+"));
        }

        @ThalwegBatch
        @ThalwegListener(topics = "iterable", sendTo = "out")
        String iterable(Iterable<String> orders) {
            return String.join("+", orders);
        }

        @ThalwegListener(topics = "records", sendTo = "out")
        Stream<String> records(List<ConsumerRecord<String, String>> records) {
            return records.stream().map(record -> record.key() + record.value());
        }

        @ThalwegListener(topics = "messages", sendTo = "out")
        Stream<String> messages(Collection<Message<String>> messages) {
            return messages.stream().map(Message::getPayload);
        }

        @ThalwegListener(topics = "poll", sendTo = "out")
        String poll(ConsumerRecords<String, String> records) {
            return records.count() + " of " + records.partitions();
        }
    }

    @Test
    void shouldPassTheValueInTheFormOfTheParameter() {
        application.with(new Records(), rig -> {
            assertThat(rig.call("optional", "tea")).containsExactly("out ada=tea");
            assertThat(rig.call("optional", (String) null)).containsExactly("out ada=tombstone");
            assertThat(rig.call("array", Event.BOTH)).containsExactly("out ada=" + Event.both());
            assertThat(rig.call("both", "tea")).containsExactly("out ada=tea ada");
            assertThat(rig.call("message", Event.PAID)).containsExactly("out ada=Paid[cents=5] 7");
            assertThat(rig.call("message", (String) null)).containsExactly("out ada=null 7");
            assertThat(rig.call("primitive", "true")).containsExactly("out ada=paid true");
            assertThatThrownBy(() -> rig.call("primitive", (String) null)).hasMessageContaining("tombstone");
        });
    }

    @Test
    void shouldPassHeadersAndMetadata() {
        application.with(new Records(), rig -> {
            assertThat(rig.call("metadata", "tea")).containsExactly("out ada=ada orders 2 7");
            assertThat(rig.call("header", "tea")).containsExactly("out ada=tea 3 1 Optional.empty 9");
            assertThat(rig.call("headers", "tea")).containsExactly("out ada=shop true");
            assertThatThrownBy(() -> rig.call("required", "tea")).hasMessageContaining("has no header absent");
        });
    }

    @Test
    void shouldPassABatchInEachContainer() {
        application.with(new Batches(), rig -> {
            assertThat(rig.call("values", Event.PAID, Event.REFUNDED))
                    .containsExactly("out null=" + Event.both() + " [7, 8]");
            for (String method : List.of("array", "stream", "iterable")) {
                assertThat(rig.call(method, "tea", "cup")).containsExactly("out null=tea+cup");
            }
            assertThat(rig.call("array", "tea", null)).containsExactly("out null=tea+null");
            assertThat(rig.call("records", "1", "2")).containsExactly("out null=ada1", "out null=ada2");
            assertThat(rig.call("messages", "1", "2")).containsExactly("out null=1", "out null=2");
            assertThat(rig.call("poll", "1", "2"))
                    .containsExactly("out null=2 of " + Set.of(new TopicPartition("orders", 2)));
        });
    }

    static class TwoValues {
        @ThalwegListener(topics = "orders")
        void on(String order, Runnable acknowledgment) {}
    }

    static class TwoTypes {
        @ThalwegListener(topics = "orders")
        void on(String order, ConsumerRecord<?, Event> record) {}
    }

    static class NoInput {
        @ThalwegListener(topics = "orders")
        void on(Output out) {}
    }

    static class StreamOfOneRecord {
        @ThalwegListener(topics = "orders")
        void on(Stream<String> orders) {}
    }

    static class FutureValue {
        @ThalwegListener(topics = "orders")
        void on(CompletableFuture<String> order) {}
    }

    static class NestedRecords {
        @ThalwegListener(topics = "orders")
        void on(Map<String, ConsumerRecord<String, String>> records) {}
    }

    static class SetOfRecords {
        @ThalwegListener(topics = "orders")
        void on(Set<ConsumerRecord<String, String>> records) {}
    }

    static class AbstractValue {
        @ThalwegListener(topics = "orders")
        void on(List<AutoCloseable> orders) {}
    }

    static class PayloadExpression {
        @ThalwegListener(topics = "orders")
        void on(@Payload("id") String id) {}
    }

    static class UnavailableHeader {
        @ThalwegListener(topics = "orders")
        void on(@Header("kafka_acknowledgment") Object acknowledgment) {}
    }

    static class ObjectHeader {
        @ThalwegListener(topics = "orders")
        void on(@Header("event") Event event) {}
    }

    static class NullPrimitive {
        @ThalwegListener(topics = "orders")
        void on(@Header(name = "count", required = false) int count) {}
    }

    static class TextHeaders {
        @ThalwegListener(topics = "orders")
        void on(@Headers Map<String, String> headers) {}
    }

    static class BatchOfOne {
        @ThalwegBatch
        @ThalwegListener(topics = "orders")
        void on(String order) {}
    }

    static class BatchAsSet {
        @ThalwegBatch
        @ThalwegListener(topics = "orders")
        void on(Set<String> orders) {}
    }

    static class EmptyBatch {
        @ThalwegBatch(size = "#{1 - 1}")
        @ThalwegListener(topics = "orders")
        void on(List<String> orders) {}
    }

    @Test
    void shouldRejectParametersThatCannotBeFilled() {
        application.assertRejects(new TwoValues(), "parameter 2");
        application.assertRejects(new TwoTypes(), "reads the same data");
        application.assertRejects(new NoInput(), "needs a parameter");
        application.assertRejects(new StreamOfOneRecord(), "add @ThalwegBatch");
        application.assertRejects(new FutureValue(), "not supported here");
        application.assertRejects(new NestedRecords(), "not supported here");
        application.assertRejects(new SetOfRecords(), "not supported here");
        application.assertRejects(new AbstractValue(), "Jackson cannot create");
        application.assertRejects(new PayloadExpression(), "@Payload with an expression");
        application.assertRejects(new UnavailableHeader(), "has no header");
        application.assertRejects(new ObjectHeader(), "cannot be converted");
        application.assertRejects(new NullPrimitive(), "cannot be null");
        application.assertRejects(new TextHeaders(), "@Headers needs");
        application.assertRejects(new BatchOfOne(), "cannot hold a batch");
        application.assertRejects(new BatchAsSet(), "cannot hold a batch");
        application.assertRejects(new EmptyBatch(), "must be positive");
    }
}

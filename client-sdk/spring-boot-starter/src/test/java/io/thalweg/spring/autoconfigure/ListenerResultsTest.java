package io.thalweg.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.spring.SplitIterables;
import io.thalweg.spring.ThalwegHeaders;
import io.thalweg.spring.ThalwegListener;
import io.thalweg.spring.ThalwegSerdes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageBuilder;

/** Each return type is sent without losing records or types, or fails the start. */
final class ListenerResultsTest {
    private final OfflineApplication application;

    ListenerResultsTest() throws IOException {
        application = new OfflineApplication();
    }

    @AfterEach
    void stop() throws IOException {
        application.close();
    }

    static class Values {
        @ThalwegListener(topics = "list", sendTo = "out")
        List<Event> list(String order) {
            return Event.both();
        }

        @ThalwegListener(topics = "iterable", sendTo = "out")
        Iterable<? extends Event> iterable(String order) {
            Iterable<Event> notACollection = () -> Event.both().iterator();
            return notACollection;
        }

        @ThalwegListener(topics = "stream", sendTo = "out")
        Stream<Event> stream(String order) {
            return Event.both().stream();
        }

        @ThalwegListener(topics = "array", sendTo = "out")
        Event[] array(String order) {
            return Event.both().toArray(Event[]::new);
        }

        @ThalwegListener(topics = "object", sendTo = "out")
        Object object(String order) {
            return Event.both();
        }

        @ThalwegListener(topics = "optionalList", sendTo = "out")
        Optional<List<Event>> optionalList(String order) {
            return Optional.of(Event.both());
        }

        @ThalwegListener(topics = "map", sendTo = "out")
        Map<String, Event> map(String order) {
            return Map.of("first", new Event.Paid(5));
        }

        @ThalwegListener(topics = "envelope", sendTo = "out")
        Event.Envelope<Event> envelope(String order) {
            return new Event.Envelope<>(new Event.Paid(5));
        }

        @ThalwegListener(topics = "whole")
        ProducerRecord<String, List<Event>> whole(String order) {
            return ProducerRecord.of("out", "ada", Event.both());
        }

        @ThalwegListener(topics = "optional", sendTo = "out")
        Optional<String> optional(String order) {
            return Optional.of(order).filter("tea"::equals);
        }

        @SplitIterables
        @ThalwegListener(topics = "split", sendTo = "out")
        List<Event> split(String order) {
            return Event.both();
        }

        @SendTo("${target:other}")
        @ThalwegListener(topics = "annotated")
        String annotated(String order) {
            return order;
        }

        @ThalwegListener(topics = "numbers", sendTo = "out")
        List<Integer> numbers(String order) {
            return List.of(1, 2);
        }

        @ThalwegListener(topics = "flags", sendTo = "out")
        List<Boolean> flags(String order) {
            return List.of(true);
        }
    }

    static class Records {
        @ThalwegListener(topics = "list", sendTo = "out")
        List<ProducerRecord<String, String>> list(String order) {
            return Stream.of(order.split(","))
                    .filter(item -> !item.isEmpty())
                    .map(item -> ProducerRecord.of("items", "k", item))
                    .toList();
        }

        @ThalwegListener(topics = "stream")
        Stream<ProducerRecord<String, String>> stream(String order) {
            return list(order).stream();
        }

        @ThalwegListener(topics = "iterator")
        Iterator<ProducerRecord<String, String>> iterator(String order) {
            return list(order).iterator();
        }

        @ThalwegListener(topics = "array")
        ProducerRecord<?, ?>[] array(String order) {
            return list(order).toArray(ProducerRecord<?, ?>[]::new);
        }

        @ThalwegListener(topics = "optional")
        Optional<List<ProducerRecord<String, String>>> optional(String order) {
            return Optional.of(list(order));
        }

        @ThalwegListener(topics = "object", sendTo = "out")
        Object object(String order) {
            return list(order);
        }

        @ThalwegListener(topics = "messages")
        List<Message<?>> messages(String order) {
            return List.of(MessageBuilder.withPayload(order)
                    .setHeader(ThalwegHeaders.TOPIC, "items")
                    .setHeader(ThalwegHeaders.KEY, "k")
                    .setHeader(ThalwegHeaders.PARTITION, 1)
                    .setHeader("tries", 12)
                    .build());
        }

        @ThalwegListener(topics = "forward", sendTo = "out")
        Message<String> forward(Message<String> message) {
            return message;
        }

        @ThalwegListener(topics = "nowhere")
        Message<String> nowhere(Message<String> message) {
            return message;
        }
    }

    static final class ListFormat {
        @Bean
        Serde<List<Integer>> numbers() {
            return Serde.of(
                    (topic, list) -> ("size " + list.size()).getBytes(StandardCharsets.UTF_8),
                    (topic, data) -> List.of());
        }
    }

    @Test
    void shouldKeepTheTypeIdsOfElements() {
        application.with(new Values(), rig -> {
            for (String method : List.of("list", "iterable", "stream", "array", "object", "optionalList", "whole")) {
                assertThat(rig.call(method, "tea")).as(method).containsExactly("out ada=" + Event.BOTH);
            }
            assertThat(rig.call("map", "tea")).containsExactly("out ada={'first':" + Event.PAID + "}");
            assertThat(rig.call("envelope", "tea")).containsExactly("out ada={'content':" + Event.PAID + "}");
        });
    }

    @Test
    void shouldKeepTheTypeIdsOfWhatTheTemplateSendsWithEitherJackson() {
        for (String hidden : List.of("tools.jackson", "com.fasterxml.jackson.databind")) {
            application.runner.withClassLoader(new FilteredClassLoader(hidden)).run(context -> {
                Serializer<Object> serializer =
                        context.getBean(ThalwegSerdes.class).serializer();

                assertThat(MethodRig.text(serializer, Event.both())).isEqualTo(Event.BOTH);
                assertThat(MethodRig.text(serializer, Set.of(new Event.Paid(5))))
                        .isEqualTo("[" + Event.PAID + "]");
                assertThat(MethodRig.text(serializer, Map.of(1, Event.both()))).isEqualTo("{'1':" + Event.BOTH + "}");
                assertThat(MethodRig.text(serializer, new Event.Envelope<>(Event.both())))
                        .isEqualTo("{'content':" + Event.BOTH + "}");
                assertThat(MethodRig.text(serializer, List.of(1, "a"))).isEqualTo("[1,'a']");
            });
        }
    }

    @Test
    void shouldChooseASerdeBeanByTheDeclaredTypeArguments() {
        application
                .runner
                .withPropertyValues("thalweg.listener.auto-startup=false")
                .withUserConfiguration(ListFormat.class)
                .withBean("worker", Values.class)
                .run(context -> {
                    MethodRig rig = new MethodRig(context, "worker");

                    assertThat(rig.call("numbers", "tea")).containsExactly("out ada=size 2");
                    assertThat(rig.call("flags", "tea")).containsExactly("out ada=[true]");
                });
    }

    @Test
    void shouldUnwrapSplitAndRouteValues() {
        application.with(new Values(), rig -> {
            assertThat(rig.call("optional", "tea")).containsExactly("out ada=tea");
            assertThat(rig.call("optional", "cup")).isEmpty();
            assertThat(rig.call("split", "tea")).containsExactly("out ada=" + Event.PAID, "out ada=" + Event.REFUNDED);
            assertThat(rig.call("annotated", "tea")).containsExactly("other ada=tea");
        });
    }

    @Test
    void shouldSendEachReturnedRecord() {
        application.with(new Records(), rig -> {
            for (String method : List.of("list", "stream", "iterator", "array", "optional", "object")) {
                assertThat(rig.call(method, "tea,cup")).as(method).containsExactly("items k=tea", "items k=cup");
            }
            assertThat(rig.call("list", "")).isEmpty();
        });
    }

    @Test
    void shouldRouteAMessageByItsOwnHeadersOnly() {
        application.with(new Records(), rig -> {
            assertThat(rig.call("messages", "tea")).containsExactly("items/1 k=tea [tries=12]");
            assertThat(rig.call("forward", "tea")).containsExactly("out ada=tea [count=3]");
            assertThatThrownBy(() -> rig.call("nowhere", "tea")).hasMessageContaining("has no topic");
        });
    }

    static class Publisher {
        @ThalwegListener(topics = "orders", sendTo = "out")
        Flow.Publisher<String> on(String order) {
            return subscriber -> {};
        }
    }

    static class OptionalFuture {
        @ThalwegListener(topics = "orders", sendTo = "out")
        Optional<Future<String>> on(String order) {
            return Optional.empty();
        }
    }

    static class Futures {
        @ThalwegListener(topics = "orders", sendTo = "out")
        List<CompletableFuture<?>> on(String order) {
            return List.of();
        }
    }

    static class Deferred {
        @ThalwegListener(topics = "orders", sendTo = "out")
        Callable<String> on(String order) {
            return () -> order;
        }
    }

    static class RecordsInAMap {
        @ThalwegListener(topics = "orders", sendTo = "out")
        Map<String, ProducerRecord<String, String>> on(String order) {
            return Map.of();
        }
    }

    static class Input {
        @ThalwegListener(topics = "orders", sendTo = "out")
        ConsumerRecord<?, ?> on(ConsumerRecord<?, ?> record) {
            return record;
        }
    }

    static class ListWithoutTopic {
        @ThalwegListener(topics = "orders")
        List<String> on(String order) {
            return List.of();
        }
    }

    static class EmptySendTo {
        @SendTo
        @ThalwegListener(topics = "orders")
        String on(String order) {
            return order;
        }
    }

    static class RuntimeExpression {
        @SendTo("!{request.key()}")
        @ThalwegListener(topics = "orders")
        String on(String order) {
            return order;
        }
    }

    static class TwoTopics {
        @ThalwegListener(topics = "orders", sendTo = "a,b")
        String on(String order) {
            return order;
        }
    }

    static class NothingToSend {
        @SendTo("out")
        @ThalwegListener(topics = "orders")
        void on(String order) {}
    }

    @Test
    void shouldRejectResultsThatCannotBeSent() {
        application.assertRejects(new Publisher(), "must not be asynchronous");
        application.assertRejects(new OptionalFuture(), "must not be asynchronous");
        application.assertRejects(new Futures(), "not supported here");
        application.assertRejects(new Deferred(), "not supported here");
        application.assertRejects(new RecordsInAMap(), "not supported here");
        application.assertRejects(new Input(), "not supported here");
        application.assertRejects(new ListWithoutTopic(), "name its topic with sendTo");
        application.assertRejects(new EmptySendTo(), "name its topic with sendTo");
        application.assertRejects(new RuntimeExpression(), "not a topic name");
        application.assertRejects(new TwoTopics(), "not a topic name");
        application.assertRejects(new NothingToSend(), "let it return");
    }
}

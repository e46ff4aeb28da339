package io.thalweg.spring.autoconfigure;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.client.testing.FakeProducer;
import io.thalweg.spring.ThalwegHeaders;
import io.thalweg.spring.ThalwegSerdes;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;

/** Calls the listener methods of a bean as a listener does, from bytes to bytes. JSON is written with single quotes. */
final class MethodRig {
    private final ListenerFactory factory;
    private final ListenerBean bean;
    private final Attributes attributes;
    private final List<String> sent = new ArrayList<>();
    private final FakeProducer<byte[], byte[]> acknowledging = FakeProducer.of(Serdes.bytes(), Serdes.bytes());

    MethodRig(ConfigurableApplicationContext context, String name) {
        ThalwegSerdes serdes = context.getBean(ThalwegSerdes.class);
        factory = new ListenerFactory(
                context.getBean(ThalwegClient.class),
                serdes,
                new SharedProducer(serdes, Recorder::new),
                context.getBean(ThalwegProperties.class).listener(),
                context);
        Map<String, ListenerBean> found = new HashMap<>();
        new ListenerBeans(context.getBeanFactory()).reportTo(each -> found.put(each.name(), each));
        bean = Objects.requireNonNull(found.get(name));
        attributes = new Attributes(context.getBeanFactory(), context.getEnvironment(), bean.instance());
    }

    List<ListenerFactory.Definition> definitions() {
        return factory.define(bean);
    }

    /**
     * Calls a method with these values. Each record has the key {@code ada} and the header {@code count=3}.
     *
     * @return the output, each record as {@code TOPIC KEY=VALUE}, followed by its headers if it has any
     */
    List<String> call(String name, @Nullable String... values) throws Exception {
        var method = bean.methods().entrySet().stream()
                .filter(entry -> entry.getKey().getName().equals(name))
                .findFirst()
                .orElseThrow();
        ListenerMethod handler =
                factory.handler(bean, method.getKey(), method.getValue().get(0), attributes, "shop");
        List<ConsumerRecord<Object, Object>> records = new ArrayList<>();
        for (String value : values) {
            records.add(ConsumerRecord.of(
                            "orders",
                            2,
                            7L + records.size(),
                            read(handler.parameters().keyType(), "ada"),
                            read(handler.parameters().valueType(), value))
                    .header("count", "3")
                    .header(ThalwegHeaders.TOPIC, "chosen-by-the-sender"));
        }
        sent.clear();
        handler.handle(records, Output.direct());
        return List.copyOf(sent);
    }

    private @Nullable Object read(Type type, @Nullable String text) {
        return text == null
                ? null
                : factory.serdes()
                        .of(type)
                        .deserialize("orders", StandardCharsets.UTF_8.encode(text.replace('\'', '"')));
    }

    static String text(Serializer<Object> serializer, @Nullable Object data) {
        return data == null
                ? "null"
                : new String(serializer.serialize("any", data), StandardCharsets.UTF_8).replace('"', '\'');
    }

    private final class Recorder implements Producer<Object, Object> {
        private final Serializer<Object> keys;
        private final Serializer<Object> values;

        Recorder(Serializer<Object> keys, Serializer<Object> values) {
            this.keys = keys;
            this.values = values;
        }

        @Override
        public CompletableFuture<RecordMetadata> send(ProducerRecord<Object, Object> record) {
            String partition = record.partition() == ProducerRecord.ANY_PARTITION ? "" : "/" + record.partition();
            sent.add(record.topic() + partition + " " + text(keys, record.key()) + "=" + text(values, record.value())
                    + (record.headers().isEmpty() ? "" : " " + record.headers()));
            return acknowledging.send(record.topic(), null, null);
        }

        @Override
        public RecordMetadata sendAndWait(ProducerRecord<Object, Object> record) {
            return send(record).join();
        }

        @Override
        public CompletableFuture<Void> flush() {
            return acknowledging.flush();
        }

        @Override
        public void close(Duration timeout) {}

        @Override
        public void close() {}
    }
}

package io.thalweg.spring.metrics;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.observe.Interceptor;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** An observation for each send and each attempt of a handler. With tracing, headers carry the context between them. */
record ObservingInterceptor(ObservationRegistry registry) implements Interceptor {
    @Override
    public <K, V> ProducerRecord<K, V> onSend(ProducerRecord<K, V> record, CompletionStage<RecordMetadata> outcome) {
        if (registry.isNoop()) {
            return record;
        }
        Map<String, String> added = new LinkedHashMap<>();
        SenderContext<Map<String, String>> context =
                new SenderContext<>((carrier, name, value) -> added.put(name, value));
        context.setCarrier(added);
        Observation observation = observation("send", record.topic(), context).start();
        outcome.whenComplete((stored, failure) -> {
            if (failure != null) {
                observation.error(ThalwegException.from(failure));
            }
            observation.stop();
        });
        Headers headers = record.headers();
        for (Map.Entry<String, String> header : added.entrySet()) {
            // A record that has a context, as a dead letter does, stays in its trace.
            if (headers.last(header.getKey()) == null) {
                headers = headers.with(header.getKey(), header.getValue());
            }
        }
        return record.headers(headers);
    }

    @Override
    public Scope onProcess(String group, ConsumerRecord<?, ?> record) {
        if (registry.isNoop()) {
            return () -> {};
        }
        ReceiverContext<Headers> context = new ReceiverContext<>((headers, name) -> {
            Header header = headers.last(name);
            return header == null ? null : header.lenientText();
        });
        context.setCarrier(record.headers());
        Observation observation = observation("process", record.topic(), context)
                .lowCardinalityKeyValue("messaging.consumer.group.name", group)
                .highCardinalityKeyValue("messaging.destination.partition.id", Integer.toString(record.partition()))
                .highCardinalityKeyValue("messaging.thalweg.offset", Long.toString(record.offset()))
                .start();
        return new Processing(observation, observation.openScope());
    }

    private Observation observation(String operation, String topic, Observation.Context context) {
        return Observation.createNotStarted("thalweg." + operation, () -> context, registry)
                .contextualName(operation + " " + topic)
                .lowCardinalityKeyValue("messaging.system", "thalweg")
                .lowCardinalityKeyValue("messaging.destination.name", topic);
    }

    private record Processing(Observation observation, Observation.Scope scope) implements Scope {
        @Override
        public void failed(Throwable cause) {
            observation.error(cause);
        }

        @Override
        public void close() {
            scope.close();
            observation.stop();
        }
    }
}

package io.thalweg.spring.autoconfigure;

import static io.thalweg.spring.autoconfigure.ThalwegProperties.ifSet;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.spring.SplitIterables;
import io.thalweg.spring.ThalwegBatch;
import io.thalweg.spring.ThalwegListener;
import io.thalweg.spring.ThalwegSerdes;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.messaging.handler.annotation.SendTo;

/** Turns an annotation and the settings into a listener. The annotation wins. */
record ListenerFactory(
        ThalwegClient client,
        ThalwegSerdes serdes,
        SharedProducer producer,
        ThalwegProperties.Listening defaults,
        ConfigurableApplicationContext context) {
    private static final int DEFAULT_BATCH_SIZE = 500;
    /** Queues of earlier releases have this limit if it was not set, so their listeners may either name or omit it. */
    private static final int FORMER_DEFAULT_ATTEMPTS = 5;

    private static final Duration DEFAULT_BACKOFF = Duration.ofMillis(100);

    /**
     * A listener that can be started, also again.
     *
     * @param origin identifies the bean, the method and the annotation
     * @param queue empty for a listener in a consumer group
     */
    record Definition(
            String origin,
            String id,
            String group,
            List<String> topics,
            Optional<QueueOptions> queue,
            Supplier<Listener> starter) {}

    /** The options that become settings of a share group, and therefore apply to all its listeners. */
    record QueueOptions(
            Ordering ordering,
            boolean scheduled,
            Optional<String> deadLetters,
            Optional<Integer> attempts,
            Optional<Duration> backoff) {}

    static IllegalStateException wrong(String name, RuntimeException cause) {
        return new IllegalStateException("@ThalwegListener " + name + ": " + cause.getMessage(), cause);
    }

    List<Definition> define(ListenerBean bean) {
        List<Definition> definitions = new ArrayList<>();
        bean.methods().forEach((method, annotations) -> {
            for (int index = 0; index < annotations.size(); index++) {
                String name = bean.name() + "." + method.getName() + (index == 0 ? "" : "-" + (index + 1));
                try {
                    definitions.add(define(name, bean, method, annotations.get(index)));
                } catch (RuntimeException e) {
                    throw wrong(name, e);
                }
            }
        });
        return definitions;
    }

    private Definition define(String name, ListenerBean bean, Method method, ThalwegListener annotation) {
        Attributes attributes = new Attributes(context.getBeanFactory(), context.getEnvironment(), bean.instance());
        String id = attributes.value("id", annotation.id(), String.class).orElse(name);
        String group = group(annotation, attributes);
        List<String> topics = attributes.topics(annotation.topics());
        ListenerMethod handler = handler(bean, method, annotation, attributes, group);
        ListenerParameters parameters = handler.parameters();
        ListenerBuilder<Object, Object> builder = client.listener(
                reader(parameters.keyType(), serdes::ofKey), reader(parameters.valueType(), serdes::of));
        applyDefaults(builder);
        builder.group(group).topics(topics);
        Optional<QueueOptions> queue = applyDelivery(builder, id, annotation, attributes);
        attributes.value("concurrency", annotation.concurrency(), Integer.class).ifPresent(builder::concurrency);
        Optional<Integer> size = Optional.ofNullable(
                        AnnotatedElementUtils.findMergedAnnotation(method, ThalwegBatch.class))
                .flatMap(batch -> attributes.value("the batch size", batch.size(), Integer.class));
        if (size.isPresent() && size.get() < 1) {
            throw new IllegalArgumentException("the batch size must be positive, but is " + size.get());
        }
        Supplier<Listener> starter = parameters.isBatch()
                ? () -> builder.startBatches(size.orElse(DEFAULT_BATCH_SIZE), handler::handle)
                : () -> builder.start((record, out) -> handler.handle(List.of(record), out));
        return new Definition(name + Arrays.toString(method.getParameterTypes()), id, group, topics, queue, starter);
    }

    ListenerMethod handler(
            ListenerBean bean, Method method, ThalwegListener annotation, Attributes attributes, String group) {
        ListenerParameters parameters = new ListenerParameters(bean, method, attributes, group);
        ListenerResults results = ListenerResults.of(
                bean.resolve(method.getGenericReturnType(), method),
                sendTo(bean, method, annotation, attributes),
                Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, SplitIterables.class))
                        .map(SplitIterables::value),
                parameters.isBatch(),
                producer,
                serdes);
        return new ListenerMethod(bean, method, parameters, results);
    }

    private String group(ThalwegListener annotation, Attributes attributes) {
        return attributes
                .value("group", annotation.group(), String.class)
                .or(() -> attributes.value("thalweg.listener.group", defaults.group(), String.class))
                .or(() -> Optional.ofNullable(context.getEnvironment().getProperty("spring.application.name")))
                .orElseThrow(() -> new IllegalArgumentException(
                        "it needs a group; name one, or set thalweg.listener.group or spring.application.name"));
    }

    /** The attribute comes first, then {@code @SendTo} on the method, then {@code @SendTo} on the class. */
    private static Optional<String> sendTo(
            ListenerBean bean, Method method, ThalwegListener annotation, Attributes attributes) {
        Optional<String> own = attributes.topic("sendTo", annotation.sendTo());
        SendTo other = AnnotatedElementUtils.findMergedAnnotation(method, SendTo.class);
        if (other == null && method.getReturnType() != void.class && method.getReturnType() != ProducerRecord.class) {
            other = AnnotatedElementUtils.findMergedAnnotation(bean.type(), SendTo.class);
        }
        if (own.isPresent() || other == null) {
            return own;
        }
        if (other.value().length > 1) {
            throw new IllegalArgumentException("@SendTo takes one topic; return a list of ProducerRecord for several");
        }
        return Stream.of(other.value()).findFirst().flatMap(text -> attributes.topic("@SendTo", text));
    }

    private static Serde<Object> reader(Type type, Function<Type, Serde<Object>> selection) {
        Serde<Object> serde = selection.apply(type);
        JsonTypes.requireReadable(type, RegistrySerdes.plain(serde));
        return serde;
    }

    private void applyDefaults(ListenerBuilder<?, ?> builder) {
        ifSet(defaults.concurrency(), builder::concurrency);
        ifSet(defaults.maxInFlight(), builder::maxInFlight);
        ifSet(defaults.drain(), builder::drain);
        ifSet(defaults.reset(), builder::reset);
        if (defaults.exactlyOnce()) {
            builder.exactlyOnce();
        }
    }

    /** A queue has no use for these settings, and an annotation cannot unset them. */
    private void applyConsumerGroupDefaults(ListenerBuilder<?, ?> builder, String id, Attributes attributes) {
        ifSet(defaults.commitInterval(), builder::commitInterval);
        ifSet(defaults.sessionTimeout(), builder::sessionTimeout);
        // Two listeners of one group and instance must not displace each other.
        attributes
                .value("thalweg.listener.static-id", defaults.staticId(), String.class)
                .ifPresent(instance -> builder.staticId(instance + "/" + id));
    }

    /** Sets the type of the group, the order and the handling of failures. Returns empty for a consumer group. */
    private Optional<QueueOptions> applyDelivery(
            ListenerBuilder<?, ?> builder, String id, ThalwegListener annotation, Attributes attributes) {
        Ordering ordering = attributes
                .value("ordering", annotation.ordering(), Ordering.class)
                .orElse(Objects.requireNonNullElse(defaults.ordering(), Ordering.BY_KEY));
        builder.ordered(ordering);
        Optional<Retry> retry = retry(annotation, attributes);
        retry.ifPresent(builder::retry);
        attributes
                .value("handlerTimeout", annotation.handlerTimeout(), Duration.class)
                .or(() -> Optional.ofNullable(defaults.handlerTimeout()))
                .ifPresent(builder::handlerTimeout);
        Optional<String> defaultDeadLetters = attributes.topic("thalweg.listener.dead-letters", defaults.deadLetters());
        Optional<String> deadLetters =
                attributes.topic("deadLetters", annotation.deadLetters()).or(() -> defaultDeadLetters);
        deadLetters.ifPresent(builder::deadLetters);
        boolean scheduled = attributes
                .value("scheduled", annotation.scheduled(), Boolean.class)
                .orElse(defaults.scheduled());
        if (scheduled) {
            builder.scheduled();
        }
        if (!attributes.value("queue", annotation.queue(), Boolean.class).orElse(defaults.queue())) {
            applyConsumerGroupDefaults(builder, id, attributes);
            return Optional.empty();
        }
        builder.queue();
        Optional<Integer> attempts =
                retry.map(set -> set.hasFixedAttempts() ? set.maxAttempts() : FORMER_DEFAULT_ATTEMPTS);
        return Optional.of(
                new QueueOptions(ordering, scheduled, deadLetters, attempts, retry.map(Retry::initialBackoff)));
    }

    /** Empty if nothing is configured, so that a queue follows the settings of its group. */
    private Optional<Retry> retry(ThalwegListener annotation, Attributes attributes) {
        Optional<Integer> attempts = attributes
                .value("attempts", annotation.attempts(), Integer.class)
                .or(() -> Optional.ofNullable(defaults.attempts()));
        Optional<Duration> backoff = attributes
                .value("backoff", annotation.backoff(), Duration.class)
                .or(() -> Optional.ofNullable(defaults.backoff()));
        Duration longest = defaults.maxBackoff();
        if (attempts.isEmpty() && backoff.isEmpty() && longest == null && annotation.noRetryFor().length == 0) {
            return Optional.empty();
        }
        Duration first = backoff.orElse(DEFAULT_BACKOFF);
        Retry retry = attempts.map(count -> Retry.backoff(count, first)).orElseGet(() -> Retry.backoff(first));
        for (Class<? extends Throwable> type : annotation.noRetryFor()) {
            retry = retry.unless(type);
        }
        return Optional.of(longest == null ? retry : retry.maxDelay(longest));
    }
}

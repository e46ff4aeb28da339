package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.consumer.Assignor;
import io.thalweg.client.api.consumer.GroupSettings;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.listener.BatchHandler;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.listener.RecordHandler;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.serde.Deserializer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the settings of a listener, and has their defaults. */
public final class GroupListenerBuilder<K, V> implements ListenerBuilder<K, V> {
    private final Deserializer<? extends K> keys;
    private final Deserializer<? extends V> values;
    private final Function<ListenerSettings<K, V>, Listener> factory;
    private String group = "";
    private Set<String> topics = Set.of();
    private Ordering ordering = Ordering.BY_KEY;
    private int concurrency = 16;
    private int maxInFlight = 10_000;
    private Retry retry = Retry.backoff(Duration.ofMillis(100));
    private @Nullable Duration handlerTimeout;
    private @Nullable String deadLetters;
    private Duration drain = Duration.ofSeconds(20);
    private Duration commitInterval = Duration.ofMillis(200);
    private @Nullable OffsetReset reset;
    private Duration sessionTimeout = Duration.ofSeconds(10);
    private String staticId = "";
    private boolean exactlyOnce;
    private boolean queue;
    private boolean scheduled;

    /** The options that the application has set, of those that a queue treats differently from their defaults. */
    private final Set<String> chosen = new HashSet<>();

    public GroupListenerBuilder(
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values,
            Function<ListenerSettings<K, V>, Listener> factory) {
        this.keys = keys;
        this.values = values;
        this.factory = factory;
    }

    @Override
    public ListenerBuilder<K, V> group(String name) {
        group = Objects.requireNonNull(name, "group must not be null");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> topics(Collection<String> names) {
        names.forEach(name -> Objects.requireNonNull(name, "the name of a topic must not be null"));
        topics = Set.copyOf(names);
        return this;
    }

    @Override
    public ListenerBuilder<K, V> ordered(Ordering value) {
        ordering = Objects.requireNonNull(value, "the ordering must not be null");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> concurrency(int workers) {
        concurrency = workers;
        return this;
    }

    @Override
    public ListenerBuilder<K, V> maxInFlight(int records) {
        maxInFlight = records;
        return this;
    }

    @Override
    public ListenerBuilder<K, V> retry(Retry value) {
        retry = Objects.requireNonNull(value, "retry must not be null; use Retry.none()");
        chosen.add("retry");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> handlerTimeout(Duration timeout) {
        handlerTimeout = Objects.requireNonNull(timeout, "handlerTimeout must not be null; leave it out for none");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> deadLetters(String topic) {
        deadLetters = Objects.requireNonNull(topic, "deadLetters must not be null; leave it out for none");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> drain(Duration timeout) {
        drain = Objects.requireNonNull(timeout, "drain must not be null");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> commitInterval(Duration interval) {
        commitInterval = Objects.requireNonNull(interval, "commitInterval must not be null");
        chosen.add("commitInterval");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> reset(OffsetReset value) {
        reset = Objects.requireNonNull(value, "reset must not be null");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> sessionTimeout(Duration timeout) {
        sessionTimeout = Objects.requireNonNull(timeout, "sessionTimeout must not be null");
        chosen.add("sessionTimeout");
        return this;
    }

    @Override
    public ListenerBuilder<K, V> staticId(String name) {
        staticId = name;
        return this;
    }

    @Override
    public ListenerBuilder<K, V> exactlyOnce() {
        exactlyOnce = true;
        return this;
    }

    @Override
    public ListenerBuilder<K, V> queue() {
        queue = true;
        return this;
    }

    @Override
    public ListenerBuilder<K, V> scheduled() {
        scheduled = true;
        return this;
    }

    @Override
    public Listener startBatches(int maxRecords, BatchHandler<K, V> handler) {
        return start(new Batching<>(maxRecords, handler));
    }

    @Override
    public Listener start(RecordHandler<K, V> handler) {
        if (group.isBlank()) {
            throw new IllegalArgumentException("a listener needs a group; call group(name)");
        }
        if (scheduled && !queue) {
            throw new IllegalArgumentException("scheduled requires a queue; call queue()");
        }
        GroupSettings membership =
                new GroupSettings(group, staticId, sessionTimeout, Assignor.UNIFORM_STICKY, Duration.ZERO, null, true);
        return factory.apply(new ListenerSettings<>(
                keys,
                values,
                handler,
                membership,
                topics,
                reset,
                handler instanceof Batching && !queue ? Ordering.BY_PARTITION : ordering,
                concurrency,
                maxInFlight,
                retry,
                handlerTimeout,
                deadLetters,
                drain,
                commitInterval,
                exactlyOnce,
                queue ? queueSettings() : null));
    }

    private QueueSettings queueSettings() {
        rejectInQueue(ordering == Ordering.BY_PARTITION, "ordered(BY_PARTITION)", "it can order records only by key");
        rejectInQueue(exactlyOnce, "exactlyOnce", "it delivers records at least once");
        rejectInQueue(reset == OffsetReset.FAIL, "reset(FAIL)", "it starts at the earliest or the latest record");
        rejectInQueue(!staticId.isEmpty(), "staticId", "it has no members");
        rejectInQueue(
                chosen.contains("sessionTimeout"),
                "sessionTimeout",
                "the group's share.record.lock.duration.ms decides when the records of a dead listener return");
        rejectInQueue(chosen.contains("commitInterval"), "commitInterval", "it acknowledges records as they finish");
        return QueueSettings.of(ordering, retry, chosen.contains("retry"), deadLetters, reset, scheduled);
    }

    private static void rejectInQueue(boolean used, String option, String reason) {
        if (used) {
            throw new IllegalArgumentException("a queue does not support " + option + ", because " + reason
                    + "; remove the option, or use a consumer group");
        }
    }
}

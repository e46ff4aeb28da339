package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.producer.Producer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where a listener's dead letters go. Thread-safe. */
final class DeadLetterTopic {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterTopic.class);
    private static final String QUEUE_SETTING = QueueAdmin.ACCEPTS_DEAD_LETTERS;

    private final String name;
    private final Producer<byte[], byte[]> producer;
    private final Admin admin;
    private CompletableFuture<Void> creation = CompletableFuture.allOf();

    DeadLetterTopic(String name, Producer<byte[], byte[]> producer, Admin admin) {
        this.name = name;
        this.producer = producer;
        this.admin = admin;
    }

    String name() {
        return name;
    }

    Producer<byte[], byte[]> producer() {
        return producer;
    }

    /** Asks before it creates, which needs fewer rights. A failure is only logged: good records need no such topic. */
    CompletableFuture<Void> prepare() {
        return admin.describeTopic(name)
                .thenCompose(found -> mark(admin, found).exceptionallyCompose(failure -> {
                    LOG.warn(
                            "retention may delete pending dead letters of topic {}, because it lacks {}=true: {}",
                            name,
                            QUEUE_SETTING,
                            ThalwegException.from(failure).getMessage());
                    return CompletableFuture.allOf();
                }))
                .exceptionallyCompose(failure -> recover(failure, ErrorReason.TOPIC_NOT_FOUND, this::create))
                .exceptionallyCompose(failure -> {
                    LOG.warn(
                            "cannot find or create dead-letter topic {}; will retry at the first dead letter: {}",
                            name,
                            ThalwegException.from(failure).getMessage());
                    return CompletableFuture.allOf();
                });
    }

    /** Creates the topic if it is missing. Callers share an attempt that is under way. */
    synchronized CompletableFuture<Void> create() {
        if (creation.isDone()) {
            creation = createIfMissing(admin, newTopic(name));
        }
        return creation;
    }

    /** Creates the topic of a queue, or lets brokers write to an existing one. */
    static CompletableFuture<Void> prepareForQueue(Admin admin, String name) {
        return admin.describeTopic(name)
                .thenCompose(found -> mark(admin, found))
                .exceptionallyCompose(failure ->
                        recover(failure, ErrorReason.TOPIC_NOT_FOUND, () -> createIfMissing(admin, newTopic(name))));
    }

    /** The setting also makes retention keep pending letters. An explicit value is kept. */
    private static CompletableFuture<Void> mark(Admin admin, TopicDescription topic) {
        return topic.config().containsKey(QUEUE_SETTING)
                ? CompletableFuture.allOf()
                : admin.alterTopic(TopicAlteration.of(topic.name()).config(QUEUE_SETTING, "true"))
                        .thenAccept(altered -> LOG.info("set {}=true on topic {}", QUEUE_SETTING, topic.name()));
    }

    /** A dead letter is larger than its record, and waits for a person whatever the cluster's defaults are. */
    private static NewTopic newTopic(String name) {
        return NewTopic.named(name)
                .config(QUEUE_SETTING, "true")
                .config("max.message.bytes", Integer.toString(8 << 20))
                .config("cleanup.policy", "delete")
                .config("retention.bytes", "-1")
                .config("retention.ms", "30d");
    }

    private static CompletableFuture<Void> createIfMissing(Admin admin, NewTopic topic) {
        return admin.createTopic(topic)
                .thenAccept(created -> LOG.info("created dead-letter topic {}", topic.name()))
                .exceptionallyCompose(failure -> recover(failure, ErrorReason.TOPIC_EXISTS, CompletableFuture::allOf));
    }

    private static CompletableFuture<Void> recover(
            Throwable failure, ErrorReason expected, Supplier<CompletableFuture<Void>> next) {
        return ThalwegException.from(failure).reason() == expected
                ? next.get()
                : CompletableFuture.failedFuture(failure);
    }
}

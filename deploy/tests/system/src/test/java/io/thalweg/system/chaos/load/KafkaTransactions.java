package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.Sight;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Transactions with Kafka's Java client. */
public record KafkaTransactions(KafkaLibrary library) implements TransactionLibrary {
    private static final int BLOCK_MILLIS = 5_000;
    private static final int DELIVERY_MILLIS = 8_000;

    @Override
    public Optional<TransactionalProducer> producer(String id, Duration timeout) {
        return initialize(id, timeout).map(TransactionalProducer.class::cast);
    }

    Optional<KafkaTransactionalProducer> initialize(String id, Duration timeout) {
        Map<String, Object> settings = library.settings(id);
        settings.put("transactional.id", id);
        settings.put("transaction.timeout.ms", (int) timeout.toMillis());
        settings.put("max.block.ms", BLOCK_MILLIS);
        settings.put("delivery.timeout.ms", DELIVERY_MILLIS);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new LongSerializer());
        try {
            producer.initTransactions();
            return Optional.of(new KafkaTransactionalProducer(producer, library.recorder()));
        } catch (TimeoutException e) {
            library.recorder().failure("init timeout");
            producer.close(Duration.ZERO);
            return Optional.empty();
        }
    }

    @Override
    public Runnable reader(String name, Topic topic, Consumer<Sight> sink) {
        return library.reader(name, topic, committedOnly(library.settings(name)), sink);
    }

    @Override
    public List<Copier> copiers() {
        return List.of((group, index, member) -> {
            KafkaConsumer<String, Long> consumer =
                    KafkaLibrary.consumer(committedOnly(library.memberSettings(member, group)));
            return new KafkaCopier(this, consumer, index, member)::end;
        });
    }

    private static Map<String, Object> committedOnly(Map<String, Object> settings) {
        settings.put("isolation.level", "read_committed");
        return settings;
    }
}

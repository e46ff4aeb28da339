package io.thalweg.system.chaos.liveness;

import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.network.Address;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The operations of Kafka's Java clients. */
final class KafkaOperations implements Operations {
    private final Address broker;
    private final String topic;
    private final String groupProtocol;
    private final Admin admin;
    private final Set<Long> unfetched = Operations.values();
    private final Set<Long> unreceived = Operations.values();

    KafkaOperations(Address broker, String topic, String groupProtocol) {
        this.broker = broker;
        this.topic = topic;
        this.groupProtocol = groupProtocol;
        this.admin = Admin.create(settings(Map.of()));
    }

    private Map<String, Object> settings(Map<String, Object> specific) {
        Map<String, Object> settings = new HashMap<>(specific);
        settings.put("bootstrap.servers", broker.toString());
        settings.put("request.timeout.ms", (int) REQUEST_TIMEOUT.toMillis());
        settings.put("metric.reporters", "");
        return settings;
    }

    @Override
    public void createTopic() throws Exception {
        if (!topicExists()) {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) BrokerSet.SIZE)))
                    .all()
                    .get();
        }
    }

    private boolean topicExists() throws Exception {
        return admin.listTopics().names().get().contains(topic);
    }

    @Override
    public void produce() throws Exception {
        var producer = producer(Map.of());
        try {
            send(producer, 0);
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    @Override
    public void transact() throws Exception {
        var producer = producer(Map.of("transactional.id", topic));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, PARTITIONS);
            producer.commitTransaction();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private KafkaProducer<String, Long> producer(Map<String, Object> specific) {
        return new KafkaProducer<>(settings(specific), new StringSerializer(), new LongSerializer());
    }

    private void send(KafkaProducer<String, Long> producer, long first) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, "key", first + partition))
                    .get();
        }
    }

    @Override
    public void consume() {
        Map<String, Object> settings = settings(Map.of(
                "group.id",
                topic + "-group",
                "group.protocol",
                groupProtocol,
                "auto.offset.reset",
                "earliest",
                "isolation.level",
                "read_committed",
                "fetch.max.wait.ms",
                (int) POLL.toMillis(),
                "enable.auto.commit",
                false));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!unfetched.isEmpty() || consumer.assignment().size() < PARTITIONS) {
                consumer.poll(POLL).forEach(record -> unfetched.remove(record.value()));
            }
            consumer.commitSync(consumer.assignment().stream()
                    .collect(Collectors.toMap(partition -> partition, partition -> new OffsetAndMetadata(1))));
        }
    }

    @Override
    public void receive() throws Exception {
        String group = topic + "-queue";
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(earliest)))
                .all()
                .get();
        Map<String, Object> settings = settings(Map.of("group.id", group, "fetch.max.wait.ms", (int) POLL.toMillis()));
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!unreceived.isEmpty()) {
                consumer.poll(POLL).forEach(record -> unreceived.remove(record.value()));
            }
        }
    }

    @Override
    public void deleteTopic() throws Exception {
        if (topicExists()) {
            admin.deleteTopics(List.of(topic)).all().get();
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Usage: Transactions ended|open. Writes transactions with Thalweg's producer and with Kafka's. The offsets come from
 * Kafka's producer, because Thalweg's sends them only when it commits.
 */
final class Transactions {
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("transaction.timeout"));

    public static void main(String[] args) throws Exception {
        String topic = args[0] + Cluster.ROUND;
        try (var client = Cluster.client()) {
            client.admin().createTopic(NewTopic.named(topic).partitions(1)).join();
            if (args[0].equals("ended")) {
                commitAndAbort(client, topic);
            } else {
                keepOpen(client, topic);
            }
        }
    }

    private static void commitAndAbort(ThalwegClient client, String topic) throws Exception {
        var producer = client.producer(Serdes.string(), Serdes.string()).transactional("native", TIMEOUT);
        try {
            producer.inTransaction(transaction -> {
                transaction.send(topic, "k", "aborted").join();
                throw new CancellationException();
            });
        } catch (CancellationException expected) {
            producer.inTransaction(transaction -> transaction.send(topic, "k", "native"));
        }
        try (var committed = begin("kafka", topic, 1);
                var aborted = begin("kafka-aborted", topic, 2)) {
            committed.commitTransaction();
            aborted.abortTransaction();
        }
    }

    /** Keeps three transactions open during the upgrade. The script aborts kafka-aborted, and the others commit. */
    private static void keepOpen(ThalwegClient client, String topic) throws Exception {
        var kafka = begin("kafka", topic, 1);
        begin("kafka-aborted", topic, 2);
        var producer = client.producer(Serdes.string(), Serdes.string()).transactional("native", TIMEOUT);
        producer.inTransaction(transaction -> {
            transaction.send(topic, "k", "native").join();
            Cluster.awaitFinish(Transactions.class);
            transaction.send(topic, "k", "native-after");
        });
        kafka.send(new ProducerRecord<>(topic, "k", "kafka-after"));
        kafka.commitTransaction();
        producer.inTransaction(transaction -> transaction.send(topic, "k", "next"));
    }

    /** Begins a transaction that has its id as a record, and an offset of the group that is named after the topic. */
    @SuppressWarnings("removal") // The only other source of group metadata is a consumer.
    private static KafkaProducer<String, String> begin(String id, String topic, long offset) throws Exception {
        var producer = Cluster.kafkaProducer(id, TIMEOUT);
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, "k", id)).get();
        producer.sendOffsetsToTransaction(
                Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)), new ConsumerGroupMetadata(topic));
        return producer;
    }
}

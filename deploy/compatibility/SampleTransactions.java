import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.concurrent.CancellationException;

/** Usage: SampleTransactions BOOTSTRAP TOPIC. Commits and aborts transactions of the id TOPIC, and leaves one open. */
final class SampleTransactions {
    public static void main(String[] args) {
        String topic = args[1];
        var producer = ThalwegClient.connect(args[0])
                .producer(Serdes.string(), Serdes.string())
                .compression(Compression.ZSTD)
                .transactional(topic, Duration.ofMinutes(10));
        producer.inTransaction(transaction -> transaction.send(topic, "k", "first"));
        try {
            producer.inTransaction(transaction -> {
                transaction.send(topic, "k", "aborted").join();
                throw new CancellationException();
            });
        } catch (CancellationException expected) {
            producer.inTransaction(transaction -> transaction.send(topic, "k", "second"));
        }
        producer.inTransaction(transaction -> {
            transaction.send(topic, "k", "open").join();
            Runtime.getRuntime().halt(0);
        });
    }
}

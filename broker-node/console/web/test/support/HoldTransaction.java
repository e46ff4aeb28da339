import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;

/** Usage: HoldTransaction BOOTSTRAP ID TOPIC VALUE. Sends one record, and keeps its transaction open until killed. */
final class HoldTransaction {
    public static void main(String[] args) throws Exception {
        try (ThalwegClient client = ThalwegClient.connect(args[0]);
                var producer = client.producer(Serdes.string(), Serdes.string())
                        .transactional(args[1], Duration.ofMinutes(10))) {
            producer.inTransaction(transaction -> {
                transaction.send(args[2], "key", args[3]).join();
                System.in.read();
            });
        }
    }
}

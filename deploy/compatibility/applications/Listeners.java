import io.thalweg.client.api.serde.Serdes;
import java.util.Map;

/** Copies the topic load with an exactly-once listener, and prints it with the worker of a queue with order by key. */
final class Listeners {
    public static void main(String[] args) throws Exception {
        try (var client = Cluster.client()) {
            var text = Serdes.string();
            var copies = client.producer(text, text).build();
            client.listener(text, text)
                    .group("copiers")
                    .topics("load")
                    .exactlyOnce()
                    .start((record, out) -> out.send(copies, "copies", record.key(), record.value()));
            // A delivery that is lost with a killed broker blocks its key until the lock expires.
            client.admin()
                    .queues()
                    .create("workers", Map.of("order", "key", "share.record.lock.duration.ms", "5000"))
                    .join();
            client.listener(text, text)
                    .group("workers")
                    .topics("load")
                    .queue()
                    .start((record, out) -> System.out.println(record.key() + "=" + record.value()));
            Cluster.awaitFinish(Listeners.class);
        }
    }
}

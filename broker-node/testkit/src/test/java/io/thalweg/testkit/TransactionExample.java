package io.thalweg.testkit;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.List;

/** Places an order atomically, and writes exactly one invoice for it. */
public final class TransactionExample {
    public static void main(String[] args) {
        try (var client = ThalwegClient.connect(args[0])) {
            for (String topic : List.of("orders", "stock", "invoices")) {
                client.admin().createTopic(NewTopic.named(topic).partitions(1)).join();
            }
            var text = Serdes.string();

            // Consumers see both records or neither.
            var shop = client.producer(text, text).transactional("shop-1");
            shop.inTransaction(tx -> {
                tx.send("orders", "ada", "2 teas");
                tx.using(text, Serdes.longs()).send("stock", "tea", -2L);
            });

            // The invoice and the offset of the order commit together.
            var invoices = client.producer(text, text).build();
            client.listener(text, text)
                    .group("billing")
                    .topics("orders")
                    .exactlyOnce()
                    .start((order, out) -> {
                        out.send(invoices, "invoices", order.key(), "invoice for " + order.value());
                    });

            var reader = client.consumer(text, text).build();
            reader.assign(List.of(new TopicPartition("invoices", 0)));
            reader.poll(Duration.ofMinutes(1)).forEach(record -> System.out.println(record.value()));
        }
    }
}

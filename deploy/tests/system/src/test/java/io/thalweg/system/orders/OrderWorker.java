package io.thalweg.system.orders;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.serde.json.JsonSerde;
import io.thalweg.system.orders.Billing.Invoice;
import io.thalweg.system.orders.Billing.Order;
import io.thalweg.system.orders.Billing.Refused;
import java.time.Duration;
import java.util.Objects;

/** Charges orders, those of one customer in order, and writes an invoice for each. */
public final class OrderWorker {
    public static void main(String[] args) {
        Billing billing = new Billing();
        try (var client =
                ThalwegClient.builder().bootstrap(args[0]).connectInBackground().connect()) {
            Producer<String, Invoice> invoices = client.producer(Serdes.string(), JsonSerde.of(Invoice.class))
                    .build();
            Listener listener = client.listener(Serdes.string(), JsonSerde.of(Order.class))
                    .group("billing")
                    .topics("orders")
                    .retry(Retry.backoff(Duration.ofMillis(100)).unless(Refused.class))
                    .deadLetters("orders.dead")
                    .start((record, out) -> {
                        Invoice invoice = billing.charge(Objects.requireNonNull(record.value()));
                        out.send(invoices, "invoices", record.key(), invoice);
                    });
            Runtime.getRuntime().addShutdownHook(new Thread(listener::close));
            listener.stopped().join();
        }
    }
}

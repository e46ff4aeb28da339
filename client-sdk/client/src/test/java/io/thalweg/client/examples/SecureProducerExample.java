package io.thalweg.client.examples;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Path;

/** Sends an order over TLS. Arguments: brokers, CA file, token file. */
public final class SecureProducerExample {

    public static void main(String[] args) {
        try (ThalwegClient client = ThalwegClient.builder()
                .bootstrap(args[0])
                .tls(Tls.trusting(Path.of(args[1])))
                .credentials(Credentials.tokenFile(Path.of(args[2])))
                .connect()) {
            var producer = client.producer(Serdes.string(), Serdes.string()).build();
            var stored = producer.sendAndWait(ProducerRecord.of("orders", "c-42", "first"));
            System.out.println("stored at offset " + stored.offset());
        }
    }
}

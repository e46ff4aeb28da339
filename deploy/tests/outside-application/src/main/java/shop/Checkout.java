package shop;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Path;

/** Sends an order with each codec, to the cluster of the profile that is its argument. */
public final class Checkout {

    public static void main(String[] args) {
        try (var client = ThalwegClient.builder().profile(Path.of(args[0])).connect()) {
            for (Compression codec : Compression.values()) {
                try (var producer = client.producer(Serdes.string(), Serdes.string())
                        .compression(codec)
                        .build()) {
                    producer.send("orders", "c-42", "an oar ".repeat(1_000)).join();
                }
            }
        }
    }
}

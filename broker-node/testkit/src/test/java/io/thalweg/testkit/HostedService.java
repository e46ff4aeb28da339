package io.thalweg.testkit;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** The application that {@link ServiceHost} deploys. Each method throws or hangs if the client does not work. */
public final class HostedService {
    static final String VALUE = "an order ".repeat(500);

    private HostedService() {}

    /** Adds a record in each codec to the topic, and reads all its records in each of the three ways. */
    public static void exchange(String profile, String topic) throws InterruptedException {
        try (ThalwegClient client = ThalwegClient.builder()
                .profile(Path.of(profile))
                .connectTimeout(Duration.ofMinutes(2))
                .connect()) {
            client.admin()
                    .createTopic(NewTopic.named(topic + "-own").partitions(1))
                    .join();
            int records = (int) send(client, topic) + 1;
            poll(client, topic, records);
            listen(client, topic, records, false);
            listen(client, topic, records, true);
        }
    }

    /** Returns the last offset. */
    static long send(ThalwegClient client, String topic) {
        long offset = -1;
        for (Compression codec : Compression.values()) {
            try (var producer = client.producer(Serdes.string(), Serdes.string())
                    .compression(codec)
                    .build()) {
                // The first record opens the stream, and the calling thread may write later ones itself.
                for (int i = 0; i < 3; i++) {
                    offset = producer.sendAndWait(ProducerRecord.of(topic, "key", VALUE))
                            .offset();
                }
            }
        }
        return offset;
    }

    static void poll(ThalwegClient client, String topic, int records) {
        try (var consumer = client.consumer(Serdes.string(), Serdes.string())
                .group(topic + "-consumer-" + records)
                .reset(OffsetReset.EARLIEST)
                .build()) {
            consumer.subscribe(List.of(topic));
            int read = 0;
            while (read < records) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    if (!VALUE.equals(record.value())) {
                        throw new AssertionError("wrong value at offset " + record.offset());
                    }
                    read++;
                }
            }
            consumer.commit();
        }
    }

    private static void listen(ThalwegClient client, String topic, int records, boolean queue)
            throws InterruptedException {
        CountDownLatch handled = new CountDownLatch(records);
        var builder = client.listener(Serdes.string(), Serdes.string())
                .group(topic + (queue ? "-queue" : "-listener"))
                .topics(List.of(topic))
                .reset(OffsetReset.EARLIEST);
        var listener = (queue ? builder.queue() : builder).start((record, out) -> {
            if (VALUE.equals(record.value())) {
                handled.countDown();
            }
        });
        handled.await();
        listener.close();
    }

    /** Replaces the server behind a name, and waits for the client to connect to the new address. */
    public static void followName(String hostsFile, String name) throws IOException {
        resolve(Path.of(hostsFile), name, "127.0.0.2");
        ServerSocket oldPod = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.2"));
        try (ServerSocket newPod = new ServerSocket(oldPod.getLocalPort(), 50, InetAddress.getByName("127.0.0.3"))) {
            ThalwegClient client = ThalwegClient.builder()
                    .bootstrap(name + ":" + oldPod.getLocalPort())
                    .connectInBackground()
                    .connect();
            var connection = oldPod.accept();
            resolve(Path.of(hostsFile), name, "127.0.0.3");
            oldPod.close();
            connection.close();
            long start = System.nanoTime();
            newPod.accept().close();
            System.out.println("followed after " + (System.nanoTime() - start) / 1_000_000 + " ms");
            client.close();
        }
    }

    private static void resolve(Path hosts, String name, String address) throws IOException {
        // DNS ignores case, but the JDK's hosts file does not.
        List<String> spellings = List.of("");
        for (String letter : name.split("")) {
            spellings = spellings.stream()
                    .flatMap(start -> Stream.of(start + letter, start + letter.toUpperCase(Locale.ROOT)))
                    .distinct()
                    .toList();
        }
        Path next = Files.writeString(hosts.resolveSibling("next"), address + " " + String.join(" ", spellings));
        Files.move(next, hosts, StandardCopyOption.ATOMIC_MOVE);
    }
}

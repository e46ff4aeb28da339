package io.thalweg.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** The Java client's driver for {@link ClientScenarios}. */
final class JavaDriver {
    private final ThalwegClient client = ThalwegClient.builder()
            .bootstrap(Objects.requireNonNull(System.getenv("THALWEG_BOOTSTRAP")))
            .connectTimeout(Duration.ofMinutes(1))
            .closeTimeout(Duration.ofMinutes(1))
            .connect();
    private final Producer<byte[], String> producer =
            client.producer(Serdes.bytes(), Serdes.string()).build();
    private final Map<String, Listener> members = new HashMap<>();
    private final Map<String, CountDownLatch> releases = new ConcurrentHashMap<>();

    public static void main(String[] args) throws IOException {
        var driver = new JavaDriver();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            System.out.println("closing");
            driver.client.close();
        }));
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> driver.execute(line.split(" ")));
        System.exit(0);
    }

    private void execute(String[] words) {
        switch (words[0]) {
            case "send" -> send(words[1], words[2], words[3]);
            case "consume" -> consume(words);
            case "release" -> release(words[1]).countDown();
            case "stop" -> Objects.requireNonNull(members.remove(words[1])).closeAsync();
            case "echo" -> System.out.println("echo " + words[1]);
            default -> throw new IllegalArgumentException("unknown command: " + words[0]);
        }
    }

    private void send(String topic, String key, String value) {
        ProducerRecord<byte[], String> record =
                key.equals("-") ? ProducerRecord.of(topic, value) : ProducerRecord.of(topic, bytes(topic, key), value);
        producer.send(record)
                .whenComplete((stored, failure) -> System.out.println(
                        failure == null
                                ? "sent " + topic + " " + value + " " + stored.partition() + " " + stored.offset()
                                : "failed " + topic + " " + value + " "
                                        + ThalwegException.from(failure).reason()));
    }

    private static byte[] bytes(String topic, String key) {
        String[] parts = key.split(":", 2);
        return switch (parts[0]) {
            case "text" -> Serdes.string().serialize(topic, parts[1]);
            case "int32" -> Serdes.integers().serialize(topic, Integer.valueOf(parts[1]));
            case "int64" -> Serdes.longs().serialize(topic, Long.valueOf(parts[1]));
            default -> HexFormat.of().parseHex(parts[1]);
        };
    }

    private void consume(String[] words) {
        String member = words[1];
        Listener listener = client.listener(Serdes.bytes(), Serdes.string())
                .group(words[2])
                .topics(words[3])
                .sessionTimeout(Duration.ofMillis(Long.parseLong(words[4])))
                .retry(Retry.none())
                .start((record, out) -> handle(member, String.valueOf(record.value()), words[5]));
        listener.stopped()
                .whenComplete(
                        (none, failure) -> System.out.println((failure == null ? "stopped " : "crashed ") + member));
        members.put(member, listener);
    }

    private void handle(String member, String value, String behavior) throws InterruptedException {
        if (behavior.startsWith("block:")) {
            Thread.sleep(Long.parseLong(behavior.substring("block:".length())));
        } else if (behavior.equals("hold:" + value)) {
            System.out.println("holding " + member);
            release(member).await();
        } else if (behavior.equals("throw:" + value)) {
            throw new IllegalStateException("the handler fails on purpose");
        }
        System.out.println("handled " + member + " " + value);
    }

    private CountDownLatch release(String member) {
        return releases.computeIfAbsent(member, name -> new CountDownLatch(1));
    }
}

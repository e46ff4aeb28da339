package io.thalweg.deploy.kubelet;

import static java.util.Objects.requireNonNull;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The load. In each round it writes numbered records to all partitions and reads them as a member of a group. After a
 * line on standard input it reads the topic again, and exits with 0 if that has each record once and in order.
 * Arguments: bootstrap, topic.
 */
public final class Application {
    static final int PARTITIONS = 4;
    static final String ROUND = "round took ms: ";
    private static final int RECORDS = 20;
    private static final long PACE_MILLIS = 200;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private Application() {}

    public static void main(String[] args) throws Exception {
        var builder = ThalwegClient.builder().bootstrap(args[0]).connectTimeout(PATIENCE);
        Path token = Path.of("/tmp/token");
        if (Files.exists(token)) {
            builder.tls(Tls.trusting(Path.of("/tmp/ca.crt"))).credentials(Credentials.tokenFile(token));
        }
        try (ThalwegClient client = builder.connect()) {
            int written = work(client, args[1]);
            var reader = client.consumer(Serdes.string(), Serdes.string()).build();
            reader.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(index -> new TopicPartition(args[1], index))
                    .toList());
            read(reader, new int[PARTITIONS], written, false);
        }
    }

    /** Returns the number of records in each partition. */
    private static int work(ThalwegClient client, String topic) throws Exception {
        var producer = client.producer(Serdes.string(), Serdes.string()).build();
        var member =
                client.consumer(Serdes.string(), Serdes.string()).group(topic).build();
        member.subscribe(List.of(topic));
        int[] next = new int[PARTITIONS];
        int written = 0;
        while (System.in.available() == 0) {
            long began = System.nanoTime();
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (int i = 0; i < RECORDS * PARTITIONS; i++) {
                sent.add(producer.send(ProducerRecord.of(topic, "key", Integer.toString(written + i / PARTITIONS))
                        .toPartition(i % PARTITIONS)));
            }
            sent.forEach(CompletableFuture::join);
            long writeMillis = millisSince(began);
            written += RECORDS;
            read(member, next, written, true);
            System.out.println(Instant.now() + " " + ROUND + millisSince(began) + ", its writes: " + writeMillis);
            Thread.sleep(PACE_MILLIS);
        }
        return written;
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** @param mayRepeat a member that joins its group again reads again */
    private static void read(Consumer<String, String> consumer, int[] next, int end, boolean mayRepeat) {
        while (Arrays.stream(next).anyMatch(number -> number < end)) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                int number = Integer.parseInt(requireNonNull(record.value()));
                int expected = next[record.partition()];
                if (number == expected) {
                    next[record.partition()]++;
                } else if (number > expected || !mayRepeat) {
                    throw new IllegalStateException("expected " + expected + ", read " + number + " in " + record);
                }
            }
        }
    }
}

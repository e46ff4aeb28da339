import static io.thalweg.proto.v1.AckOutcome.ACCEPT;
import static io.thalweg.proto.v1.AckOutcome.REJECT;
import static io.thalweg.proto.v1.AckOutcome.RELEASE;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.AcknowledgeRequest;
import io.thalweg.proto.v1.QueueServiceGrpc.QueueServiceBlockingStub;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.ReceivedRecord;
import io.thalweg.proto.v1.RecordAck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Usage: Queues write|upgraded|restored. Leaves a job in each state in the queues ordered and
 * unordered, or checks what these queues deliver afterwards.
 * Each queue reads the topic of its name, and a job's value names its state.
 */
final class Queues {
    private static final String DEAD_LETTERS = "dead-jobs" + Cluster.ROUND;
    private static final int HOUR_MILLIS = 3_600_000;

    /** The first jobs of a topic, by offset. The accepted ones leave gaps between the unfinished ones. */
    private static final List<String> JOBS =
            List.of("first", "retried", "accepted", "rejected", "postponed", "tomorrow", "locked", "soon", "last");

    private final ThalwegClient client;
    private final QueueServiceBlockingStub service;
    private final String queue;
    private final boolean ordered;
    private final Path lockedJob;

    /** The latest delivery of each job. */
    private final Map<String, ReceivedRecord> received = new TreeMap<>();

    private Queues(ThalwegClient client, String queue) throws IOException {
        this.client = client;
        this.service = Cluster.queueService();
        this.queue = queue;
        this.ordered = queue.startsWith("ordered");
        this.lockedJob = Cluster.DIRECTORY.resolve(queue + ".locked");
    }

    public static void main(String[] args) throws IOException {
        try (var client = Cluster.client()) {
            for (String name : List.of("ordered", "unordered")) {
                var queue = new Queues(client, name + Cluster.ROUND);
                switch (args[0]) {
                    case "write" -> queue.write();
                    case "upgraded" -> queue.checkUpgraded();
                    case "restored" -> queue.checkRestored();
                    default -> throw new IllegalArgumentException(args[0]);
                }
            }
        }
    }

    private Map<String, String> settings() {
        return Map.ofEntries(
                Map.entry("order", ordered ? "key" : "none"),
                Map.entry("schedule", "timestamp"),
                Map.entry("share.delivery.count.limit", "3"),
                Map.entry("share.record.lock.duration.ms", String.valueOf(HOUR_MILLIS)),
                Map.entry(QueueAdmin.DEAD_LETTER_TOPIC, DEAD_LETTERS));
    }

    private void write() throws IOException {
        client.admin().createTopic(NewTopic.named(queue).partitions(1)).join();
        client.admin().queues().create(queue, settings()).join();
        var producer = client.producer(Serdes.string(), Serdes.string()).build();
        var delays = Map.of("soon", Duration.ofSeconds(30), "tomorrow", Duration.ofDays(1));
        for (String job : JOBS) {
            Instant due = Instant.now().plus(delays.getOrDefault(job, Duration.ZERO));
            producer.sendAndWait(ProducerRecord.of(queue, job, job).createdAt(due));
        }
        expectAttempts(
                Map.of("first", 1, "retried", 1, "accepted", 1, "rejected", 1, "postponed", 1, "locked", 1, "last", 1));
        List.of("first", "accepted", "last").forEach(job -> acknowledge(job, ACCEPT));
        acknowledge("rejected", REJECT);
        acknowledge("postponed", RecordAck.newBuilder().setOutcome(RELEASE).setDelayMillis(HOUR_MILLIS));
        acknowledge("retried", RELEASE);
        expectAttempts(Map.of("retried", 2));
        acknowledge("retried", RELEASE);
        Files.write(lockedJob, received.get("locked").toByteArray());
        producer.sendAndWait(ProducerRecord.of(queue, "locked", "behind-locked"));
    }

    private void checkUpgraded() throws IOException {
        expectStored("retried");
        received.put("locked", ReceivedRecord.parseFrom(Files.readAllBytes(lockedJob)));
        if (ordered) {
            // This job waits only if both builds compute the same hash of its key.
            client.producer(Serdes.string(), Serdes.string())
                    .build()
                    .sendAndWait(ProducerRecord.of(queue, "postponed", "behind-postponed"));
            expectAttempts(Map.of("retried", 3, "soon", 1));
            acknowledge("locked", ACCEPT);
            expectAttempts(Map.of("behind-locked", 1));
        } else {
            // Without order, the receipt outlasts the leader, but the lock need not.
            acknowledge("locked", ACCEPT);
            expectAttempts(Map.of("retried", 3, "soon", 1, "behind-locked", 1));
        }
        List.of("soon", "behind-locked").forEach(job -> acknowledge(job, ACCEPT));
        // The third failure reaches the delivery limit.
        acknowledge("retried", RELEASE);
        expectStored("postponed");
        var figures = client.admin().queues().describe(queue).join().partitions().get(0).figures();
        Cluster.expect("backlog of " + queue, ordered ? 3L : 2L, figures.backlog());
        Cluster.expect("dead letters of " + queue, 2L, figures.deadLetters());
    }

    /** A backup has the settings, the start offset, the finished jobs, the attempts and the delays. */
    private void checkRestored() {
        expectStored("retried");
        List<String> due = List.of("retried", "locked", "soon", "behind-locked");
        Instant deadline = Instant.now().plus(Cluster.TIMEOUT);
        while (!received.keySet().containsAll(due) && Instant.now().isBefore(deadline)) {
            receive().keySet().forEach(job -> acknowledge(job, ACCEPT));
        }
        expectStored("postponed");
        Cluster.expect(
                "jobs of " + queue,
                List.of("behind-locked", "locked", "retried", "soon"),
                List.copyOf(received.keySet()));
        Cluster.expect("attempt of the retried job of " + queue, 3, received.get("retried").getAttempt());
    }

    /** Waits for the start offset, which passes a failed job only when its dead letter is stored. */
    private void expectStored(String firstUnfinished) {
        List<Long> expected = List.of((long) JOBS.indexOf(firstUnfinished));
        List<Long> offsets;
        Instant deadline = Instant.now().plus(Cluster.TIMEOUT);
        do {
            var stored = client.admin().queues().describeStored(queue).join();
            settings().forEach((key, value) -> Cluster.expect(key + " of " + queue, value, stored.settings().get(key)));
            offsets = List.copyOf(stored.startOffsets().values());
        } while (!offsets.equals(expected) && Instant.now().isBefore(deadline));
        Cluster.expect("start offset of " + queue, expected, offsets);
    }

    /** The queue delivers these jobs, and no others. */
    private void expectAttempts(Map<String, Integer> expected) {
        Map<String, Integer> attempts = new TreeMap<>();
        Instant deadline = Instant.now().plus(Cluster.TIMEOUT);
        while (attempts.size() < expected.size() && Instant.now().isBefore(deadline)) {
            attempts.putAll(receive());
        }
        attempts.putAll(receive());
        Cluster.expect("jobs and attempts of " + queue, new TreeMap<>(expected), attempts);
    }

    /** Returns the attempt of each job that is available. */
    private Map<String, Integer> receive() {
        var request = ReceiveRequest.newBuilder()
                .setGroup(queue)
                .setRequireGroup(true)
                .addTopics(queue)
                .setMaxRecords(100)
                .setWaitMillis(200);
        Map<String, Integer> attempts = new HashMap<>();
        for (ReceivedRecord record : call().receive(request.build()).getRecordsList()) {
            String job = record.getValue().toStringUtf8();
            // A broker's clock is allowed to differ slightly from that of this process.
            if (record.getTimestampMillis() > System.currentTimeMillis() + 1_000) {
                throw new AssertionError(queue + " delivered the job " + job + " before it was due");
            }
            received.put(job, record);
            attempts.put(job, record.getAttempt());
        }
        return attempts;
    }

    private void acknowledge(String job, AckOutcome outcome) {
        acknowledge(job, RecordAck.newBuilder().setOutcome(outcome));
    }

    private void acknowledge(String job, RecordAck.Builder ack) {
        ack.setReceipt(received.get(job).getReceipt());
        var request = AcknowledgeRequest.newBuilder().setGroup(queue).addAcks(ack);
        var result = call().acknowledge(request.build()).getResults(0);
        if (result.hasError()) {
            throw new AssertionError(queue + " rejected the outcome of the job " + job + ": " + result.getError());
        }
    }

    private QueueServiceBlockingStub call() {
        return service.withDeadlineAfter(Cluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}

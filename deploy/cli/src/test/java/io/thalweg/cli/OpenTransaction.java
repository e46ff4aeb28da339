package io.thalweg.cli;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/** A transaction with one stored record per topic, which stays open on its own thread until the test ends it. */
final class OpenTransaction implements AutoCloseable {
    private final CompletableFuture<Boolean> commits = new CompletableFuture<>();
    private final CompletableFuture<Void> ended;

    OpenTransaction(ThalwegClient client, String id, String topic, String value) {
        this(client, id, List.of(topic), value);
    }

    OpenTransaction(ThalwegClient client, String id, List<String> topics, String value) {
        var stored = new CompletableFuture<Boolean>();
        Runnable work = () -> {
            try (var producer =
                    client.producer(Serdes.string(), Serdes.string()).transactional(id, Duration.ofMinutes(10))) {
                producer.inTransaction(transaction -> {
                    topics.forEach(
                            topic -> transaction.send(topic, "key", value).join());
                    stored.complete(true);
                    if (!commits.join()) {
                        throw new CancellationException();
                    }
                });
            }
        };
        ended = CompletableFuture.runAsync(work, task -> new Thread(task, "transaction-" + id).start());
        CompletableFuture.anyOf(stored, ended).join();
    }

    void commit() {
        commits.complete(true);
        ended.join();
    }

    /** Aborts the transaction unless it has committed. */
    @Override
    public void close() {
        commits.complete(false);
        ended.exceptionally(aborted -> null).join();
    }
}

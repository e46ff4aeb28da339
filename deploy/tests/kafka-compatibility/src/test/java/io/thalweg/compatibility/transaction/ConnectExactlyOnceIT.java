package io.thalweg.compatibility.transaction;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.ConnectWorker;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An exactly-once source of Kafka Connect. A new worker fences the task of the old one, and reads its offsets. */
@ReleaseOnly("runs Kafka Connect, an outside program")
@ExtendWith(SharedCluster.class)
final class ConnectExactlyOnceIT {
    private final Cluster cluster;

    ConnectExactlyOnceIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldCopyAFileExactlyOnceWhileBrokersAndTheWorkerAreKilled() {
        Path file = Scratch.write("connect-exact.txt", "");
        try (var copy = new ExactCopy(cluster, "connect-exact", lines -> append(file, lines))) {
            try (ConnectWorker first = worker()) {
                first.awaitReady();
                first.put("in", connector(file, copy.target()));
                copy.copySome(first.process());
                for (int broker = 1; broker <= ExactCopy.BROKERS; broker++) {
                    openTransaction(copy);
                    cluster.kill(broker);
                    copy.awaitCopied(first.process());
                    cluster.heal();
                }
                openTransaction(copy);
            }
            try (ConnectWorker second = worker()) {
                copy.copySome(second.process());
                copy.assertExact();
            }
        }
    }

    /** Commits at intervals, so that a transaction stays open long enough to be interrupted. */
    private static Map<String, String> connector(Path file, String topic) {
        return Map.of(
                "connector.class", "FileStreamSource",
                "exactly.once.support", "required",
                "transaction.boundary", "interval",
                "transaction.boundary.interval.ms", "3000",
                "file", file.toString(),
                "topic", topic);
    }

    private void openTransaction(ExactCopy copy) {
        Patience.await("an open transaction", Running.LIMIT, () -> {
            copy.write(1);
            return !cluster.admin().blockingTransactions(copy.target()).join().isEmpty();
        });
    }

    private ConnectWorker worker() {
        return new ConnectWorker(cluster, "connect-exact", "exactly.once.source.support=enabled\n");
    }

    private static void append(Path file, List<String> lines) {
        try {
            Files.write(file, lines, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.thalweg.cli.transaction;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.transaction.BlockingTransaction;
import io.thalweg.client.api.admin.transaction.TransactionDescription;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg transaction describe}. */
@Command(name = "describe", description = "Show a transaction, its partitions, and where it holds back consumers.")
final class TransactionDescribe implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "ID", description = "the transactional id")
    private String id = "";

    TransactionDescribe(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("transaction-describe")) {
            TransactionDescription transaction = cluster.await(client.admin().describeTransaction(id));
            Map<TopicPartition, Long> heldBack = heldBack(client.admin(), transaction);
            output.print(
                    terminal,
                    () -> TransactionView.json(transaction, heldBack),
                    () -> TransactionView.text(transaction, heldBack, Instant.now()));
        }
        return 0;
    }

    private Map<TopicPartition, Long> heldBack(Admin admin, TransactionDescription transaction) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        transaction.partitions().stream()
                .map(TopicPartition::topic)
                .distinct()
                .forEach(topic -> blocking(admin, topic).forEach((partition, blocking) -> {
                    if (blocking.producerId() == transaction.summary().producerId()) {
                        offsets.put(new TopicPartition(topic, partition), blocking.lastStableOffset());
                    }
                }));
        return offsets;
    }

    private Map<Integer, BlockingTransaction> blocking(Admin admin, String topic) {
        try {
            return cluster.await(admin.blockingTransactions(topic));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.TOPIC_NOT_FOUND) {
                throw e;
            }
            return Map.of();
        }
    }
}

package io.thalweg.cli.transaction;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.transaction.TransactionQuery;
import io.thalweg.client.api.admin.transaction.TransactionSummary;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg transaction list}. */
@Command(name = "list", description = "List the transactions that are open or still ending, sorted by id.")
final class TransactionList implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(names = "--all", description = "also list the ids that have no unfinished transaction")
    private boolean all;

    @Option(
            names = "--producer-id",
            paramLabel = "N",
            description = "only this producer, as shown by `thalweg topic describe`; implies --all")
    private @Nullable Long producerId;

    TransactionList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("transaction-list")) {
            List<TransactionSummary> listed = cluster.await(client.admin().listTransactions(query()));
            output.print(
                    terminal,
                    () -> listed.stream().map(TransactionView::json).toList(),
                    () -> TransactionView.table(listed, Instant.now()));
        }
        return 0;
    }

    private TransactionQuery query() {
        if (producerId != null) {
            return new TransactionQuery(Set.of(), Set.of(producerId));
        }
        return all ? TransactionQuery.all() : TransactionQuery.unfinished();
    }
}

package io.thalweg.cli.transaction;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg transaction abort}. */
@Command(
        name = "abort",
        description = "Abort an open transaction, as its timeout would. Its records and offsets are discarded.")
final class TransactionAbort implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "ID", description = "the transactional id")
    private String id = "";

    @Option(
            names = "--number",
            paramLabel = "N",
            description = "abort only the transaction with this number (default: whichever is open)")
    private @Nullable Long number;

    TransactionAbort(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (number != null && number < 1) {
            throw new IllegalArgumentException("--number must be positive");
        }
        String which = number == null ? "open transaction" : "open transaction " + number;
        try (var client = cluster.connect("transaction-abort")) {
            boolean aborted = cluster.await(client.admin().abortTransaction(id, number == null ? 0 : number));
            output.print(
                    terminal,
                    () -> Json.object("transactionalId", id, "aborted", aborted),
                    () -> aborted
                            ? "aborted the " + which + " of " + id + "\n"
                            : id + " has no " + which + "; nothing was aborted\n");
        }
        return 0;
    }
}

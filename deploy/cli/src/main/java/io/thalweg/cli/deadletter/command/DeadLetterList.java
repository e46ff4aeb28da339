package io.thalweg.cli.deadletter.command;

import io.thalweg.cli.deadletter.LetterId;
import io.thalweg.cli.deadletter.LetterLog;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.record.DataFormat;
import io.thalweg.cli.record.FieldFormat;
import io.thalweg.cli.record.FormatOptions;
import io.thalweg.cli.record.RecordFormats;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg dead-letter list}. */
@Command(name = "list", description = "List pending dead letters, oldest first in each partition.")
final class DeadLetterList implements Callable<Integer> {
    private final Terminal terminal;
    private final List<Object> json = new ArrayList<>();
    private final Table table = LetterView.table();
    private boolean more;
    private long foreign;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final FilterOptions options = new FilterOptions();

    @Parameters(paramLabel = "TOPIC", description = "the dead-letter topic")
    private String topic = "";

    @Option(names = "--key-format", paramLabel = "FORMAT", description = "format of keys: " + FormatOptions.CHOICES)
    private @Nullable DataFormat keyFormat;

    @Option(names = "--all", description = "include redelivered and discarded dead letters")
    private boolean all;

    @Option(names = "--limit", paramLabel = "N", description = "maximum number to list (default: 100)")
    private int limit = 100;

    DeadLetterList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (limit < 1) {
            throw new CommandFailure(ExitCode.USAGE, "USAGE", "--limit is " + limit, "specify 1 or more");
        }
        try (var client = cluster.connect("dead-letter-list");
                var reader = ConsumerReader.forRanges(client, cluster.requestTimeout());
                var log = new LetterLog(client, reader, topic)) {
            FieldFormat keys = FieldFormat.decoding(keyFormat, output.json(), client.schemas(), "key", terminal);
            log.scan(new LetterId(0, 0), all, (record, resolved) -> {
                add(record, resolved, keys);
                return !more;
            });
        }
        output.print(terminal, () -> json, table::text);
        if (more) {
            terminal.err().println("there are more than " + limit + " dead letters; raise --limit to list them");
        }
        if (foreign > 0) {
            terminal.err().println("records skipped because they have no dead-letter headers: " + foreign);
        }
        return 0;
    }

    private void add(ConsumerRecord<byte[], byte[]> record, boolean resolved, FieldFormat keys) {
        DeadLetter letter = DeadLetter.read(record).orElse(null);
        if (letter == null) {
            foreign++;
        } else if ((all || !resolved) && options.filter().accepts(letter)) {
            more = json.size() == limit;
            if (!more) {
                var formats = new RecordFormats(keys.select(record), FieldFormat.TEXT);
                Map<String, @Nullable Object> summary = LetterView.summary(letter, formats);
                summary.put("resolved", resolved);
                json.add(summary);
                LetterView.addRow(table, letter, resolved, formats);
            }
        }
    }
}

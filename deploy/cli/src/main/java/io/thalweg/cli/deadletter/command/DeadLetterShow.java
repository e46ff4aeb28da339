package io.thalweg.cli.deadletter.command;

import io.thalweg.cli.deadletter.LetterId;
import io.thalweg.cli.deadletter.LetterLog;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.record.FormatOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.listener.DeadLetter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg dead-letter show}. */
@Command(name = "show", description = "Show a dead letter: origin, headers, key, value and stack trace.")
final class DeadLetterShow implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final FormatOptions data = new FormatOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the dead-letter topic")
    private String topic = "";

    @Parameters(
            index = "1",
            paramLabel = "ID",
            converter = LetterIdConverter.class,
            description = "the dead letter ID, as shown by list")
    private LetterId id = new LetterId(0, 0);

    DeadLetterShow(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("dead-letter-show");
                var reader = ConsumerReader.forRanges(client, cluster.requestTimeout());
                var log = new LetterLog(client, reader, topic)) {
            DeadLetter letter = log.find(id).orElseThrow(() -> id.notFoundIn(topic, "dead letter"));
            var formats =
                    data.decoding(client.schemas(), output.json(), terminal).select(letter.stored());
            output.print(terminal, () -> LetterView.whole(letter, formats), () -> LetterView.text(letter, formats));
        }
        return 0;
    }
}

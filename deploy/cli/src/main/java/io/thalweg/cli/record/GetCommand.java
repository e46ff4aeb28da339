package io.thalweg.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg get}. */
@Command(
        name = "get",
        description = "Print the latest record of a key, or its history. The topic needs key.index=true."
                + " Exits with 3 if the key is absent.")
final class GetCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "the key, written in --key-format")
    private String key = "";

    @Option(names = "--history", description = "print all records of the key, oldest first, with its tombstones")
    private boolean history;

    @Option(names = "--format", paramLabel = "TEMPLATE", description = RecordPrinter.TEMPLATE_HELP)
    private @Nullable String format;

    @Mixin
    private final FormatOptions data = new FormatOptions();

    @Mixin
    private final KeySchemaOptions schema = new KeySchemaOptions();

    GetCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        // Reports a wrong template or option before the command connects.
        RecordPrinter.of(output.json(), format, data.withoutSchemas(), terminal);
        schema.check(data);
        try (ThalwegClient client = cluster.connect("get")) {
            byte[] bytes = encodeKey(client);
            RecordFormats formats = data.decoding(client.schemas(), output.json() || format != null, terminal);
            RecordWriter writer = RecordPrinter.of(output.json(), format, formats, terminal)::print;
            Keys<byte[], byte[]> keys = client.keys(topic, Serdes.bytes(), Serdes.bytes());
            var out = new KeyOutput(writer, terminal, Long.MAX_VALUE);
            out.print(
                    history ? keys.history(bytes) : keys.latest(bytes).stream().toList(), record -> true);
            if (out.isEmpty() && !terminal.data().readerGone()) {
                throw absent();
            }
        }
        return 0;
    }

    private byte[] encodeKey(ThalwegClient client) {
        try {
            return requireNonNull(schema.format(data, client.schemas(), topic).parseField("key", key.getBytes(UTF_8)));
        } catch (WrongLine e) {
            throw new IllegalArgumentException("the command " + e.getMessage() + "; " + e.remedy(), e);
        }
    }

    private CommandFailure absent() {
        String subject = "key " + Words.quoted(key) + " of topic " + topic;
        return new CommandFailure(
                ExitCode.NOT_FOUND,
                "KEY_NOT_FOUND",
                subject + (history ? " has no records" : " is absent: it has no record, or its last is a tombstone"),
                "check the key and --key-format" + (history ? "" : "; --history shows the records of a deleted key"));
    }
}

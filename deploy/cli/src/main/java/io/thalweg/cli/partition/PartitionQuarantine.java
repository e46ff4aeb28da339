package io.thalweg.cli.partition;

import io.thalweg.broker.quarantine.Quarantine;
import io.thalweg.broker.quarantine.QuarantineFile;
import io.thalweg.broker.quarantine.QuarantinedRecord;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.record.FormatOptions;
import io.thalweg.cli.record.RecordPrinter;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg partition quarantine}. */
@Command(
        name = "quarantine",
        description = {
            "List the records that a broker quarantined after a recovery."
                    + " Reads the data directory; the broker need not be running.",
            "With --records, print the records as `thalweg consume` does."
        })
final class PartitionQuarantine implements Callable<Integer> {
    /** A broker makes it first of all. */
    private static final String LOCK = "lock";

    private final Terminal terminal;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(index = "0", paramLabel = "DATA_DIR", description = "the broker's data.dir")
    private Path folder = Path.of("");

    @Parameters(index = "1", arity = "0..1", paramLabel = "TOPIC", description = "this topic only")
    private @Nullable String topic;

    @Parameters(index = "2", arity = "0..1", paramLabel = "PARTITION", description = "this partition only")
    private @Nullable Integer partition;

    @Option(names = "--records", description = "print the records")
    private boolean records;

    @Option(
            names = "--format",
            paramLabel = "TEMPLATE",
            description = "record format, as for `thalweg consume` (default: %%v%%n)")
    private @Nullable String format;

    @Mixin
    private final FormatOptions data = new FormatOptions();

    PartitionQuarantine(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (!Files.isDirectory(folder)) {
            throw noDataFolder("is not a directory");
        }
        RecordPrinter printer = RecordPrinter.of(output.json(), format, data.formats(), terminal);
        Quarantine kept = new Quarantine(folder);
        try {
            List<QuarantineFile> all = kept.all();
            if (all.isEmpty() && !Files.exists(folder.resolve(LOCK))) {
                throw noDataFolder("is not a broker data directory");
            }
            List<QuarantineFile> wanted = all.stream().filter(this::isWanted).toList();
            if (records) {
                printRecords(kept, wanted, printer);
            } else {
                output.print(terminal, () -> json(wanted), () -> text(wanted));
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "UNREADABLE",
                    String.valueOf(e.getMessage()),
                    "the printed records are intact; read a copy of the directory if one exists");
        }
        return 0;
    }

    /** A file that cannot be read to its end does not hide the files after it. */
    private void printRecords(Quarantine kept, List<QuarantineFile> parts, RecordPrinter printer) throws IOException {
        OutputStream out = new BufferedOutputStream(terminal.data());
        List<String> failures = new ArrayList<>();
        for (QuarantineFile part : parts) {
            try {
                kept.read(part, record -> print(printer, part, record, out));
            } catch (IOException e) {
                failures.add(String.valueOf(e.getMessage()));
            }
        }
        out.flush();
        if (!failures.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
    }

    private CommandFailure noDataFolder(String what) {
        return new CommandFailure(
                ExitCode.NOT_FOUND,
                "NO_DATA_FOLDER",
                folder + " " + what,
                "run the command on the broker's machine and specify its data.dir");
    }

    private boolean isWanted(QuarantineFile part) {
        return (topic == null || topic.equals(part.topic())) && (partition == null || partition == part.partition());
    }

    private static void print(RecordPrinter printer, QuarantineFile part, QuarantinedRecord record, OutputStream out) {
        RecordOrigin origin = new RecordOrigin(
                new TopicPartition(part.topic(), part.partition()),
                record.leaderEpoch(),
                record.appendTimestampMillis());
        List<Header> headers = record.headers().stream()
                .map(header -> new Header(header.name(), copy(header.value())))
                .toList();
        try {
            printer.print(
                    new ConsumerRecord<>(
                            origin,
                            record.offset(),
                            record.timestampMillis(),
                            bytes(record.key()),
                            bytes(record.value()),
                            Headers.of(headers)),
                    out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte @Nullable [] bytes(@Nullable ByteBuffer buffer) {
        return buffer == null ? null : copy(buffer);
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    static Object json(List<QuarantineFile> parts) {
        return parts.stream()
                .map(part -> Json.object(
                        "topic", part.topic(),
                        "topicId", part.topicId(),
                        "partition", part.partition(),
                        "from", part.from(),
                        "to", part.to(),
                        "recoveryEpoch", part.recoveryEpoch(),
                        "bytes", part.bytes(),
                        "file", part.file().toString()))
                .toList();
    }

    static String text(List<QuarantineFile> parts) {
        if (parts.isEmpty()) {
            return "nothing is in quarantine\n";
        }
        Table table = Table.of("TOPIC", "PARTITION", "FROM", "LAST", "RECOVERY", "BYTES", "FILE");
        for (QuarantineFile part : parts) {
            table.row(
                    part.topic(),
                    part.partition(),
                    part.from(),
                    part.to() - 1,
                    part.recoveryEpoch(),
                    part.bytes(),
                    part.file());
        }
        return table.text();
    }
}

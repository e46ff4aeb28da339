package io.thalweg.cli.record;

import picocli.CommandLine.Option;

/** {@code --key-format} and {@code --value-format}, for every command that reads or prints records. */
public final class FormatOptions {
    @Option(
            names = "--key-format",
            paramLabel = "FORMAT",
            description = "format of keys: text (default), int, long, uuid, hex or base64")
    private DataFormat key = DataFormat.TEXT;

    @Option(
            names = "--value-format",
            paramLabel = "FORMAT",
            description = "format of values: text (default), int, long, uuid, hex or base64")
    private DataFormat value = DataFormat.TEXT;

    public RecordFormats formats() {
        return new RecordFormats(key, value);
    }
}

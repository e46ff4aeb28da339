package io.thalweg.cli.record;

import io.thalweg.client.api.keys.Expected;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make {@code produce} a conditional append. */
final class ConditionOptions {
    @Option(
            names = "--if-absent",
            description = "append all records atomically, and only if their key is absent; needs key.index=true")
    private boolean absent;

    @Option(
            names = "--if-last",
            paramLabel = "OFFSET",
            description = "append all records atomically, and only if the last record of their key has this offset;"
                    + " needs key.index=true")
    private @Nullable Long lastOffset;

    /** Returns null if there is no condition. */
    @Nullable
    Expected expected() {
        if (lastOffset == null) {
            return absent ? Expected.absent() : null;
        }
        if (absent) {
            throw new IllegalArgumentException("--if-absent and --if-last are mutually exclusive");
        }
        if (lastOffset < 0) {
            throw new IllegalArgumentException("--if-last must not be negative; for a new key, use --if-absent");
        }
        return Expected.last(lastOffset);
    }
}

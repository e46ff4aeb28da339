package io.thalweg.cli.copy.command;

import io.thalweg.cli.copy.Numbering;
import picocli.CommandLine.Option;

/** The options of a restore or a promotion that concern the offsets of lost records. */
public final class NumberingOptions {

    @Option(
            names = "--reuse-offsets",
            description = "leave no gap after the copied records, so that new records can get the offsets of lost ones")
    private boolean reuse;

    @Option(
            names = "--skip-offsets",
            description = "leave a gap even if no offsets seem to be lost (default: only if some may be)")
    private boolean skip;

    /** @param undo whether the command only undoes a promotion */
    public Numbering numbering(boolean undo) {
        if (undo && (reuse || skip)) {
            throw new IllegalArgumentException("--undo takes neither --reuse-offsets nor --skip-offsets");
        }
        if (reuse && skip) {
            throw new IllegalArgumentException("specify either --reuse-offsets or --skip-offsets");
        }
        return new Numbering(reuse, skip);
    }
}

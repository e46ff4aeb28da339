package io.thalweg.cli.copy;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.LostNumbers;
import java.util.Collection;
import java.util.Locale;
import java.util.function.Consumer;

/** The options and the outcome of a restore or a promotion that concern the {@link LostNumbers}. For one run. */
public final class Numbering {
    /** A log of the target, with an end offset of its source, and what the source may have issued since. */
    public record LostTail(LogName log, long knownEnd, LostNumbers lost) {}

    /** The names are in the JSON output. */
    private enum Offsets {
        SKIPPED,
        REUSED,
        CONTINUED
    }

    private final boolean reuse;
    private final boolean skip;
    private final long minOffset;
    private Offsets offsets = Offsets.CONTINUED;

    /**
     * @param reuse whether to leave no gap even if offsets may be lost
     * @param skip whether to leave a gap even if no offsets seem to be lost
     * @param minOffset an offset that the operator knows to have been issued; every gap ends above it
     */
    public Numbering(boolean reuse, boolean skip, long minOffset) {
        this.reuse = reuse;
        this.skip = skip;
        this.minOffset = minOffset;
    }

    /** Whether the operator has decided for or against a gap. */
    public boolean isChosen() {
        return reuse || skip;
    }

    /** Whether to treat numbers as lost, given what the command itself can tell. */
    public boolean applies(boolean mayBeLost) {
        return mayBeLost || skip;
    }

    /** Ends these logs with gaps, unless the operator has chosen to reuse their offsets. */
    public void skipOffsets(ThalwegClient client, Collection<LostTail> tails, Consumer<String> notes) {
        offsets = reuse ? Offsets.REUSED : Offsets.SKIPPED;
        if (reuse) {
            return;
        }
        var gap = new FinalGap(client.copying(), System.currentTimeMillis());
        // A recovery of the source is a likely reason for this run, and the copy may be older than its gap.
        long recovered = LostNumbers.ofUnknownLoss().offsets();
        Workers.each(tails, tail -> {
            if (!gap.append(tail.log(), Math.max(tail.knownEnd(), minOffset) + recovered, tail.lost())) {
                notes.accept(tail.log() + " lacks all or part of its gap, because applications have already written to"
                        + " it; their records can have the offsets of lost ones");
            }
        });
    }

    /** Skips the ids and versions above those that the target's registry has. */
    public void skipSchemas(ThalwegClient client, LostNumbers lost, CopyReport report) {
        TargetSchemas.skipAfterOwn(client.schemas(), lost, report);
    }

    /** Records that an earlier run has written the gaps. */
    public void wereSkipped() {
        offsets = Offsets.SKIPPED;
    }

    /** The value of the JSON field {@code offsets}. */
    public String outcome() {
        return offsets.name().toLowerCase(Locale.ROOT);
    }

    /** @param whyNotLost completes the sentence if nothing was skipped or reused */
    public String describe(String whyNotLost) {
        return switch (offsets) {
            case SKIPPED ->
                "offsets are skipped: new records follow a gap of at least " + LostNumbers.MIN_OFFSETS
                        + " offsets, so none gets the offset of a lost record (--reuse-offsets leaves no gap); start"
                        + " a Spark query once without maxOffsetsPerTrigger";
            case REUSED ->
                "offsets are reused: new records can get the offsets of lost ones, so reset the offsets that"
                        + " applications store outside the cluster";
            case CONTINUED -> "offsets continue without a gap, because " + whyNotLost;
        };
    }
}

package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the objects of a source. Its cluster may delete or replace segments meanwhile, so a segment is damaged only if
 * a catalog that is read after the failure still needs its offsets, and they cannot be read by that catalog either.
 */
public final class Verification {

    /** How many catalogs in a row may change a log while its check makes no progress. */
    private static final int MAX_RETRIES = 5;

    private final RestoreSource source;
    private final boolean quick;
    private final LongConsumer progress;
    private final AtomicLong bytes = new AtomicLong();
    private volatile @Nullable TieredCluster tier;

    /**
     * @param quick whether to compare with listings, instead of reading every byte
     * @param progress receives the number of bytes read so far
     */
    public Verification(RestoreSource source, boolean quick, LongConsumer progress) {
        this.source = source;
        this.quick = quick;
        this.progress = progress;
        this.tier = source.tier();
    }

    /** Whether a listing has all packs of a cut. */
    public static boolean hasPacks(RestoreSource cut) {
        return requireNonNull(cut.tails()).missingPack(cut.backups().store()).isEmpty();
    }

    public void run() {
        CutTails tails = source.tails();
        if (tails != null) {
            checkTails(tails);
        }
        Manifest backup = tails == null ? source.manifest() : source.backup();
        if (backup != null && quick) {
            source.backups().inventory().require(backup);
        } else if (backup != null) {
            source.backups().verify(backup, tails == null ? progress : unused -> {});
        }
        bytes.addAndGet(source.manifest().bytes());
        Workers.each(
                source.manifest().logs().stream()
                        .filter(Manifest.Log::needsTier)
                        .toList(),
                this::checkTier);
    }

    private void checkTails(CutTails tails) {
        tails.missingPack(source.backups().store()).ifPresent(key -> {
            throw tails.damaged(key + " is missing or has the wrong size", "restore with --skip-damaged");
        });
        if (quick) {
            Workers.each(
                    source.manifest().logs(),
                    log -> tails.missingBlock(log.name()).ifPresent(key -> {
                        throw tails.damaged(key + " is missing", "restore with --skip-damaged");
                    }));
        } else {
            tails.readSchemas(part -> {});
            Workers.each(
                    source.manifest().logs(),
                    log -> tails.read(log.name(), log.start(), log.end(), chunk -> advance(chunk.length), null));
        }
    }

    private void checkTier(Manifest.Log log) {
        TierReplay replay = requireNonNull(tier).replay(log.name());
        long offset = log.tieredFrom();
        int retries = 0;
        while (replay != null && Math.max(offset, replay.startOffset()) < log.start()) {
            if (replay.startOffset() > offset) {
                offset = replay.startOffset();
                retries = 0;
            }
            try {
                offset = check(replay, offset);
                retries = 0;
            } catch (TierFailure e) {
                TieredCluster.rethrowOutage(e);
                TierReplay next = refresh().replay(log.name());
                if (next != null
                        && (next.partition().equals(replay.partition())
                                || next.endOffset() < log.start()
                                || ++retries > MAX_RETRIES)) {
                    throw new CommandFailure(
                            ExitCode.FAILED,
                            Backups.DAMAGED,
                            quick
                                    ? "a segment of " + log.name() + " cannot be read: " + e.getMessage()
                                    : RestoreSource.loss(
                                            log.name(),
                                            offset,
                                            Math.min(log.start(), replay.offsetAfterDamage(offset)),
                                            e),
                            "put the object back, or restore the other records with --skip-damaged");
                }
                replay = next;
            }
        }
    }

    /** Returns the offset at which to continue. */
    private long check(TierReplay replay, long offset) {
        if (!quick) {
            TierReplay.Chunk chunk = replay.read(offset);
            advance(chunk.batches().remaining());
            return chunk.nextOffset();
        }
        Workers.rethrow(replay.missing());
        return Long.MAX_VALUE;
    }

    /** A cut needs its own roots for as long as it can be restored. */
    private synchronized TieredCluster refresh() {
        TieredCluster known = requireNonNull(tier);
        CutTails tails = source.tails();
        TieredCluster newest = tails != null && !tails.hasExpired()
                ? known
                : TieredCluster.find(source.backups(), known.id()).stream()
                        .filter(found -> found.catalog().image().index()
                                > known.catalog().image().index())
                        .findFirst()
                        .orElse(known);
        tier = newest;
        return newest;
    }

    private void advance(long more) {
        progress.accept(bytes.addAndGet(more));
    }
}

package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.BackupWriter;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.cli.backup.BlockRun;
import io.thalweg.cli.backup.CutCoverage;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.backup.StoredCuts;
import io.thalweg.cli.copy.CopyRunner;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.metadata.image.ClusterImage;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the continuous backup of one cluster. The caller alternates {@link #write} and {@link #sweep} on one thread,
 * and keeps the instance after an exception, so that the work so far is not lost. Several writers may run at once.
 */
public final class CutWriter {
    private record Written(CutId id, Cut cut, Set<String> cleanableTopics) {}

    private final BackedUpCluster cluster;
    private final BackupHost host;
    private final StoredCuts cuts;
    private final CutSettings settings;
    private final LongSupplier random;
    private final CutGarbage garbage;
    private final CutAudit audit;
    private final AtomicLong progress = new AtomicLong();

    /** Continues the commit with {@link #sequence}. */
    private @Nullable CutContent content;

    private long sequence;
    private @Nullable Written written;
    private CutRetention retention = new CutRetention(null, false);
    private Optional<String> partial = Optional.empty();

    public CutWriter(BackedUpCluster cluster, BackupHost host, TierStore store, String tierId, CutSettings settings) {
        this(cluster, host, new StoredCuts(store, tierId), settings, new SecureRandom()::nextLong);
    }

    CutWriter(BackedUpCluster cluster, BackupHost host, StoredCuts cuts, CutSettings settings, LongSupplier random) {
        this.cluster = cluster;
        this.host = host;
        this.cuts = cuts;
        this.settings = settings;
        this.random = random;
        this.garbage = new CutGarbage(cuts, host, settings.keepMillis());
        this.audit = new CutAudit(cuts);
    }

    /** Stores and commits one cut. Returns false if another writer has committed first. */
    public boolean write() throws InterruptedException {
        written = null;
        ClusterImage image = host.image();
        BackupHost.Commit last = host.committed(image);
        if (content == null || last.sequence() != sequence) {
            content = null;
            content = resume(last);
        }
        CutContent current = content;
        if (current == null) {
            return false;
        }
        var round = new CutRound(cluster, host, current, image);
        Cut cut = copy(round);
        Instant time = Instant.ofEpochMilli(cut.decided().timeMillis());
        ClusterImage roots = round.roots();
        CutCoverage coverage =
                round.held().coverage(retention.next(current.tails(), roots, time, settings.retainMillis()));
        long keptFrom = garbage.keptFrom(sequence + 1);
        long keptIndex = round.held().imageIndex();
        for (CutCoverage.Retained retained : coverage.retainedCuts()) {
            keptFrom = Math.min(keptFrom, retained.cut().sequence());
            keptIndex = Math.min(keptIndex, retained.cut().imageIndex());
        }
        var id = new CutId(sequence + 1, round.held().imageIndex(), time, keptFrom, random.getAsLong());
        StoredCut stored = current.store(round.manifest(id, cut), roots, coverage);
        progress.incrementAndGet();
        long coveredMillis = coverage.oldest().map(Instant::toEpochMilli).orElse(round.coveredMillis());
        if (!host.commit(sequence, new BackupHost.Commit(id.sequence(), id.toString(), coveredMillis, keptIndex))) {
            return false;
        }
        sequence = id.sequence();
        current.committed(sequence, stored);
        retention = new CutRetention(stored, false);
        audit.committed(stored);
        partial = round.held().summary();
        written = new Written(id, cut, round.cleanableTopics());
        return true;
    }

    private Cut copy(CutRound round) throws InterruptedException {
        try {
            var retries = new RetryNotes(unused -> {}, System::nanoTime);
            return CopyRunner.run(
                    new CopyMode(false, settings.threadsFor(round.maxBatchBytes())),
                    round,
                    covered -> round.confirm(),
                    retries);
        } catch (InterruptedException e) {
            // A lane may still be changing the content.
            content = null;
            throw e;
        }
    }

    /** Returns null if another writer has committed meanwhile. */
    private @Nullable CutContent resume(BackupHost.Commit last) {
        List<CutId> listed = cuts.listFrom(last.sequence());
        CutId id = CutId.parse(last.cut()).orElse(null);
        StoredCut stored = id == null ? null : readIfIntact(id);
        long highest = highestSequence(listed, last);
        sequence = last.sequence();
        retention = retention(last, stored, listed);
        // After a rollback of the metadata, the bucket is ahead, and the packs of the committed cut may be garbage.
        if (highest > sequence + 1 || (id != null && stored == null)) {
            if (!startOver(last, highest + 1)) {
                return null;
            }
            stored = null;
            sequence = highest + 1;
        }
        Stream.concat(listed.stream(), Stream.ofNullable(id)).forEach(garbage::observe);
        var reader = new TailReader(cluster, settings.pieceBytes(), progress::incrementAndGet);
        var resumed = new CutContent(cuts, host, settings, reader, random);
        if (stored != null) {
            resumed.resume(stored);
        }
        resumed.committed(sequence, stored);
        return resumed;
    }

    private CutRetention retention(BackupHost.Commit last, @Nullable StoredCut committed, List<CutId> listed) {
        if (highestSequence(listed, last) > last.sequence() + 1) {
            return new CutRetention(readIfIntact(listed.get(listed.size() - 1)), true);
        }
        if (committed != null || last.sequence() == 0) {
            return new CutRetention(committed, false);
        }
        // A writer has started over, and has committed no cut since.
        CutId newest = cuts.listFrom(0).stream()
                .filter(id -> id.sequence() < last.sequence()
                        && !garbage.hasExpired(id.time().toEpochMilli()))
                .reduce((earlier, later) -> later)
                .orElse(null);
        return new CutRetention(newest == null ? null : readIfIntact(newest), false);
    }

    private @Nullable StoredCut readIfIntact(CutId id) {
        try {
            return cuts.read(id);
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return null;
        }
    }

    private static long highestSequence(List<CutId> listed, BackupHost.Commit last) {
        return listed.stream().mapToLong(CutId::sequence).reduce(last.sequence(), Math::max);
    }

    /** Commits a sequence without a cut, so that no later cut inherits a pack. */
    private boolean startOver(BackupHost.Commit last, long skippedSequence) {
        return host.commit(last.sequence(), new BackupHost.Commit(skippedSequence, "", 0, last.imageIndex()));
    }

    /** Merges pieces and packs for the next cut, and deletes garbage. Does nothing unless the last write succeeded. */
    public void sweep() {
        Written last = written;
        written = null;
        if (last != null) {
            CutContent current = requireNonNull(content);
            List<BlockRun> runs = current.runs();
            current.rewrite(last.cut(), last.cleanableTopics()::contains, audit::add);
            for (String lost : garbage.run(last.id(), current.inherited(), runs)) {
                audit.add(lost);
                current.lose(lost);
            }
        }
    }

    /** Looks for missing objects of the last cut, which the next one replaces. Call it before {@link #sweep}. */
    public void audit() {
        if (written != null) {
            CutContent current = requireNonNull(content);
            try {
                audit.step(requireNonNull(current.last()), host.monotonicMillis());
            } finally {
                audit.lost().forEach(current::lose);
            }
        }
    }

    /** What is wrong with the last cut, in the form of {@link BackupWriter#defect}. */
    public Optional<String> defect() {
        Optional<CutCoverage.Retained> retained = Optional.ofNullable(retention.previous())
                .flatMap(cut -> cut.coverage().retainedCuts().stream().reduce((earlier, later) -> later));
        return audit.damage()
                .map(BackupWriter.DAMAGED::concat)
                .or(() -> partial.map(BackupWriter.PARTIAL::concat))
                .or(() -> retained.map(kept -> BackupWriter.RETAINING + "the cut of "
                        + kept.cut().time() + " may have records that a recovery or a rollback has lost."
                        + " Restore them with `thalweg backup restore --as-of "
                        + kept.cut().time()
                        + " --prefix PREFIX`; `thalweg backup list` names the topics, and earlier losses."
                        + " Deletions in the bucket wait until "
                        + kept.until() + ", or until you disable and enable the backup"));
    }

    /** Present if the backup is near a limit at which it stops. */
    public Optional<String> warning() {
        return Optional.ofNullable(content).flatMap(CutContent::warning);
    }

    /** Deletes a disabled backup once its last cut has expired. Returns whether nothing is left. */
    public boolean expire() {
        written = null;
        content = null;
        BackupHost.Commit last = host.committed(host.image());
        if (!garbage.hasExpired(last.timeMillis())) {
            return false;
        }
        // A commit without a cut does not show the age of the earlier cuts.
        List<CutId> listed = cuts.listFrom(last.cut().isEmpty() ? 0 : last.sequence());
        long end = highestSequence(listed, last) + 1;
        return (listed.isEmpty()
                        || garbage.hasExpired(
                                listed.get(listed.size() - 1).time().toEpochMilli()))
                && startOver(last, end)
                && garbage.deleteThrough(end);
    }

    /** A number that grows as long as a write does not hang. For any thread. */
    public long progress() {
        return progress.get();
    }
}

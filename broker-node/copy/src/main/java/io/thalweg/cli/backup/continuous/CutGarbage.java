package io.thalweg.cli.backup.continuous;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.cli.backup.BlockRun;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.backup.StoredCuts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The only code that deletes cuts, packs and blocks. A cut references only packs of its own sequence and those that it
 * has inherited. Once a committed cut says that the cuts below a sequence have expired, every object below that
 * sequence is therefore garbage for good, except for the packs that any one cut of that sequence has inherited. The
 * same holds for the blocks of runs, with the inherited extents.
 *
 * <p>For one thread. Each call makes a bounded number of requests, and throws {@link TierFailure}.
 */
final class CutGarbage {
    private static final Pattern NAME = Pattern.compile("(\\d{12})-[^/]+");
    private static final Pattern BLOCK = Pattern.compile("((\\d{12})-[^/]+)/(\\d{10})([^/]*)");
    private static final int SWEEPS_PER_PERIOD = 24;
    private static final long MAX_INTERVAL_MILLIS = 3_600_000;
    private static final int MAX_PAGES = 8;

    private final StoredCuts cuts;
    private final BackupHost host;
    private final long keepMillis;
    private long dueMillis = Long.MIN_VALUE;
    private long keptFrom;

    /** The oldest cut that the next sweep keeps. */
    private @Nullable CutId oldest;

    private @Nullable Sweep sweep;

    /** It can take hours, so the sweeps of cuts and packs do not wait for it. */
    private @Nullable BlockSweep blockSweep;

    CutGarbage(StoredCuts cuts, BackupHost host, long keepMillis) {
        this.cuts = cuts;
        this.host = host;
        this.keepMillis = keepMillis;
    }

    /** The oldest sequence that is kept once a cut with this sequence is committed. */
    long keptFrom(long sequence) {
        return keepMillis == 0 ? sequence : keptFrom;
    }

    void observe(CutId stored) {
        keptFrom = Math.max(keptFrom, stored.keptFrom());
    }

    boolean hasExpired(long timeMillis) {
        return keepMillis == 0 || host.earliestMillis() - timeMillis >= keepMillis;
    }

    /** Does what is due after a commit, and names the committed cut's missing packs and incomplete runs. */
    List<String> run(CutId committed, List<String> packs, List<BlockRun> runs) {
        List<String> lost = new ArrayList<>(sweepPacks(committed, packs, runs));
        BlockSweep running = blockSweep;
        if (running != null && running.advance()) {
            blockSweep = null;
            runs.stream().filter(running::lacksBlockOf).forEach(run -> lost.add(run.name()));
        }
        return lost;
    }

    private List<String> sweepPacks(CutId committed, List<String> packs, List<BlockRun> runs) {
        CutId base = keepMillis == 0 ? committed : oldest;
        if (sweep == null && base != null && base.sequence() <= committed.keptFrom()) {
            oldest = null;
            sweep = begin(base, packs);
        }
        Sweep running = sweep;
        if (running == null) {
            plan(committed);
        } else if (running.advance()) {
            sweep = null;
            if (blockSweep == null) {
                blockSweep = new BlockSweep(running.endSequence, running.sparedBlocks, runs);
            }
            return packs.stream()
                    .filter(running.unlisted::contains)
                    .filter(pack -> cuts.isMissing(cuts.packPrefix() + pack))
                    .toList();
        }
        return List.of();
    }

    private void plan(CutId committed) {
        if (host.monotonicMillis() < dueMillis) {
            return;
        }
        String after = cuts.cutPrefix() + String.format(Locale.ROOT, "%012d", keptFrom);
        List<CutId> listed = cuts.among(cuts.store().list(cuts.cutPrefix(), after, StoredCuts.PAGE_KEYS));
        CutId first = null;
        boolean followsExpired = true;
        for (CutId id : listed) {
            if (id.sequence() > committed.sequence()) {
                break;
            }
            first = followsExpired ? id : first;
            followsExpired = hasExpired(id.time().toEpochMilli());
            // A cut from a clock that was far ahead expires with its successors.
            if (!followsExpired && id.time().toEpochMilli() < host.wallMillis() + keepMillis) {
                break;
            }
        }
        oldest = first;
        keptFrom = first == null ? keptFrom : first.sequence();
        dueMillis = host.monotonicMillis() + Math.min(MAX_INTERVAL_MILLIS, keepMillis / SWEEPS_PER_PERIOD);
    }

    private Sweep begin(CutId base, List<String> packs) {
        try {
            StoredCut cut = cuts.read(base);
            return new Sweep(base.sequence(), cut.inherited(), cut.inheritedExtents(), packs);
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            // Nothing is known to be garbage until this cut has expired too.
            return new Sweep(0, List.of(), List.of(), packs);
        }
    }

    /** Deletes objects up to a sequence that was committed without a cut. Returns whether none is left. */
    boolean deleteThrough(long sequence) {
        return new Sweep(sequence + 1, List.of(), List.of(), List.of()).advance()
                && new BlockSweep(sequence + 1, List.of(), List.of()).advance();
    }

    /** Lists the expired cuts, and then all packs. */
    private final class Sweep {
        private final long endSequence;
        private final Set<String> spared;
        private final List<BlockRun.Extent> sparedBlocks;
        private final Set<String> unlisted;
        private boolean inPacks;
        private String afterKey = "";

        Sweep(long endSequence, List<String> spared, List<BlockRun.Extent> sparedBlocks, List<String> expected) {
            this.endSequence = endSequence;
            this.spared = Set.copyOf(spared);
            this.sparedBlocks = sparedBlocks;
            this.unlisted = new HashSet<>(expected);
        }

        /** Returns whether the sweep is complete. */
        boolean advance() {
            for (int pages = 0; pages < MAX_PAGES; pages++) {
                String prefix = inPacks ? cuts.packPrefix() : cuts.cutPrefix();
                List<String> page = cuts.store().list(prefix, afterKey, StoredCuts.PAGE_KEYS);
                page.forEach(key -> unlisted.remove(key.substring(prefix.length())));
                List<String> garbage = page.stream()
                        .filter(key -> isGarbage(key.substring(prefix.length())))
                        .toList();
                cuts.store().deleteAll(garbage);
                boolean more =
                        page.size() == StoredCuts.PAGE_KEYS && (inPacks || garbage.contains(page.get(page.size() - 1)));
                if (inPacks && !more) {
                    return true;
                }
                inPacks |= !more;
                afterKey = more ? page.get(page.size() - 1) : "";
            }
            return false;
        }

        private boolean isGarbage(String name) {
            Matcher parts = NAME.matcher(name);
            return parts.matches() && Long.parseLong(parts.group(1)) < endSequence && !spared.contains(name);
        }
    }

    /** Lists all blocks. Its memory depends only on the number of runs. */
    private final class BlockSweep {
        private final long endSequence;
        private final Map<String, List<BlockRun.Extent>> spared;

        /** For each run, the first of its blocks that the listing has not shown. */
        private final Map<String, Integer> unlisted = new HashMap<>();

        private String afterKey = "";

        BlockSweep(long endSequence, List<BlockRun.Extent> spared, List<BlockRun> expected) {
            this.endSequence = endSequence;
            this.spared = spared.stream().collect(Collectors.groupingBy(BlockRun.Extent::name));
            expected.forEach(run -> unlisted.merge(run.name(), run.first().number(), Math::min));
        }

        /** Returns whether the sweep is complete. */
        boolean advance() {
            String prefix = cuts.blocks().prefix();
            for (int pages = 0; pages < MAX_PAGES; pages++) {
                List<String> page = cuts.store().list(prefix, afterKey, StoredCuts.PAGE_KEYS);
                List<String> garbage = new ArrayList<>();
                for (String key : page) {
                    Matcher parts = BLOCK.matcher(key.substring(prefix.length()));
                    if (parts.matches() && isGarbage(parts)) {
                        garbage.add(key);
                    }
                }
                cuts.store().deleteAll(garbage);
                if (page.size() < StoredCuts.PAGE_KEYS) {
                    return true;
                }
                afterKey = page.get(page.size() - 1);
            }
            return false;
        }

        /** Also notes that the block is listed, unless the key is that of an unfinished file. */
        private boolean isGarbage(Matcher parts) {
            String run = parts.group(1);
            long number = Long.parseLong(parts.group(3));
            if (parts.group(4).isEmpty()) {
                unlisted.computeIfPresent(run, (unused, next) -> next == number ? next + 1 : next);
            }
            return Long.parseLong(parts.group(2)) < endSequence
                    && spared.getOrDefault(run, List.of()).stream().noneMatch(extent -> extent.contains(number));
        }

        boolean lacksBlockOf(BlockRun run) {
            Integer number = unlisted.get(run.name());
            return number != null
                    && number >= run.first().number()
                    && number < run.end().number()
                    && cuts.isMissing(cuts.blocks().key(run.name(), number));
        }
    }
}

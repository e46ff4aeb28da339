package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.cli.backup.BlockRun;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.backup.StoredCuts;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that the bucket has the packs, blocks and segments of the newest cut. Each step continues where the last one
 * ended, and makes a number of requests that does not depend on the size of the backup. For one thread. Throws {@link
 * TierFailure}.
 */
final class CutAudit {
    /** Every second cut. */
    private static final long INTERVAL_MILLIS = 30_000;

    private static final int PAGES_PER_STEP = 2;
    private static final int LOGS_PER_STEP = 4;

    /** A log counts once more for each of these in its tier, and delays the following steps. */
    private static final long BYTES_PER_LOG = 16L << 30;

    /** An object that a cut needs, and the name of its pack or run. */
    private record Needed(String key, String name) {}

    private final StoredCuts cuts;

    /** The key of a missing object, by the name of its pack or run. */
    private final NavigableMap<String, String> lost = new TreeMap<>();

    private final Map<LogName, String> damagedLogs = new LinkedHashMap<>();
    private String afterPack = "";
    private String afterBlock = "";
    private int nextLog;
    private long logCredit;
    private long dueMillis = Long.MIN_VALUE;

    CutAudit(StoredCuts cuts) {
        this.cuts = cuts;
    }

    /** Forgets the damage that a newly committed cut does not have. */
    void committed(StoredCut cut) {
        lost.keySet()
                .retainAll(Stream.concat(packs(cut).map(Needed::name), runs(cut).map(BlockRun::name))
                        .collect(Collectors.toSet()));
        damagedLogs.keySet().retainAll(cut.tails().keySet());
    }

    /** The names of the cut's missing packs and incomplete runs. */
    Set<String> lost() {
        return lost.keySet();
    }

    /** Adds a pack or a run that another check has found to be damaged. */
    void add(String name) {
        lost.putIfAbsent(name, "");
    }

    void step(StoredCut cut, long nowMillis) {
        if (nowMillis < dueMillis) {
            return;
        }
        dueMillis = nowMillis + INTERVAL_MILLIS;
        lost.entrySet().stream()
                .limit(1)
                .filter(first -> !first.getValue().isEmpty() && !cuts.isMissing(first.getValue()))
                .map(Map.Entry::getKey)
                .findFirst()
                .ifPresent(lost::remove);
        for (int page = 0; page < PAGES_PER_STEP && (page == 0 || !afterPack.isEmpty()); page++) {
            afterPack = check(
                    cuts.packPrefix(), packs(cut).filter(pack -> pack.key().compareTo(afterPack) > 0));
        }
        for (int page = 0; page < PAGES_PER_STEP && (page == 0 || !afterBlock.isEmpty()); page++) {
            afterBlock = check(cuts.blocks().prefix(), runs(cut).flatMap(this::nextBlocks));
        }
        checkSegments(cut);
    }

    private Stream<Needed> packs(StoredCut cut) {
        return cut.packs().stream().map(pack -> new Needed(cuts.key(pack), pack.name()));
    }

    private static Stream<BlockRun> runs(StoredCut cut) {
        return cut.tails().values().stream()
                .flatMap(tail -> tail.runs().stream())
                .sorted(Comparator.comparing(BlockRun::name)
                        .thenComparing(run -> run.first().number()));
    }

    private Stream<Needed> nextBlocks(BlockRun run) {
        int low = run.first().number();
        int high = run.end().number();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (cuts.blocks().key(run.name(), middle).compareTo(afterBlock) > 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return IntStream.range(low, Math.min(run.end().number(), low + StoredCuts.PAGE_KEYS))
                .mapToObj(number -> new Needed(cuts.blocks().key(run.name(), number), run.name()));
    }

    /** Lists one page, from the first of these sorted objects. Returns the last checked key, or "" at their end. */
    private String check(String prefix, Stream<Needed> remaining) {
        List<Needed> needed = remaining.limit(StoredCuts.PAGE_KEYS).toList();
        if (needed.isEmpty()) {
            return "";
        }
        String first = needed.get(0).key();
        List<String> page = cuts.store().list(prefix, first.substring(0, first.length() - 1), StoredCuts.PAGE_KEYS);
        String end = page.size() < StoredCuts.PAGE_KEYS ? prefix + "~" : page.get(page.size() - 1);
        Set<String> listed = new HashSet<>(page);
        String checked = "";
        for (Needed object : needed) {
            if (!checked.isEmpty() && object.key().compareTo(end) > 0) {
                return checked;
            }
            // The listing may be stale.
            if (!listed.contains(object.key()) && !lost.containsKey(object.name()) && cuts.isMissing(object.key())) {
                lost.put(object.name(), object.key());
            }
            checked = object.key();
        }
        return needed.size() < StoredCuts.PAGE_KEYS ? "" : checked;
    }

    /** One known damage comes first, so that the warning ends soon after a repair. */
    private void checkSegments(StoredCut cut) {
        List<LogName> tiered = cut.manifest().logs().stream()
                .filter(log -> log.tieredFrom() < log.start())
                .map(Manifest.Log::name)
                .toList();
        damagedLogs.keySet().retainAll(Set.copyOf(tiered));
        logCredit = Math.min(LOGS_PER_STEP, logCredit + LOGS_PER_STEP);
        if (logCredit > 0 && !damagedLogs.isEmpty()) {
            checkSegments(cut, damagedLogs.keySet().iterator().next());
        }
        for (int left = tiered.size(); left > 0 && logCredit > 0; left--) {
            nextLog = (nextLog + 1) % tiered.size();
            checkSegments(cut, tiered.get(nextLog));
        }
    }

    private void checkSegments(StoredCut cut, LogName log) {
        Partition partition = requireNonNull(cut.catalog()
                .image()
                .partition(new PartitionId(
                        new TopicId(log.topicId()), log.partition().partition())));
        logCredit -= 1 + partition.tier().bytes() / BYTES_PER_LOG;
        TierFailure missing = new TierReplay(cuts.store(), cuts.tierId(), partition).missing();
        damagedLogs.remove(log);
        if (missing != null) {
            damagedLogs.put(log, String.valueOf(missing.getMessage()));
        }
    }

    /** What is missing, and the remedy. */
    Optional<String> damage() {
        if (!lost.isEmpty()) {
            return Optional.of(lost.size() + " of its packs or runs are missing or corrupt, such as " + lost.firstKey()
                    + "; the next cut copies the available partitions again. Check the bucket's lifecycle rules");
        }
        return damagedLogs.entrySet().stream()
                .findFirst()
                .map(log -> "the tier lacks a segment; put it back, or trim the partition past it. "
                        + TailCopy.subject(log.getKey()) + log.getValue());
    }
}

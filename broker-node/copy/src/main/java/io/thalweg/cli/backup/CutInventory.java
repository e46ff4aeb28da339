package io.thalweg.cli.backup;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.objectstore.ObjectStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds a missing pack or block before a restore changes its target, for example in a bucket's lagging replica. Only
 * the objects of the selected topics count.
 */
record CutInventory(ObjectStore store, StoredCuts cuts, Predicate<String> selected, boolean withSchemas) {

    /** Limits the search for a complete cut. */
    private static final int MAX_CUTS_READ = 100;

    /** @param sequence that of the first cut that may need the object */
    private record Missing(String key, long sequence) {}

    /** Fails with the name of the newest complete cut, if this one is not complete. */
    void require(StoredCut cut) {
        Missing missing = missing(cut, store.list(cuts.packPrefix())).orElse(null);
        if (missing == null) {
            return;
        }
        String otherwise = "put the object back, or restore the other records with --skip-damaged";
        throw new CommandFailure(
                ExitCode.FAILED,
                Backups.DAMAGED,
                "the cut of " + cut.manifest().began() + " needs " + missing.key()
                        + ", which is missing or has the wrong size; the target was not changed",
                newestComplete()
                        .map(id -> "restore the newest complete cut with --as-of " + id.time() + ", " + otherwise)
                        .orElse("no complete cut was found; " + otherwise));
    }

    private Optional<CutId> newestComplete() {
        List<CutId> ids = TieredCluster.ids(cuts);
        Map<String, Long> sizes = store.list(cuts.packPrefix());
        long below = Long.MAX_VALUE;
        int read = 0;
        for (int at = ids.size() - 1; at >= 0 && read < MAX_CUTS_READ; at--) {
            CutId id = ids.get(at);
            if (id.sequence() >= below) {
                continue;
            }
            read++;
            try {
                Optional<Missing> missing = missing(cuts.read(id), sizes);
                if (missing.isEmpty()) {
                    return Optional.of(id);
                }
                below = missing.get().sequence();
            } catch (TierFailure e) {
                TieredCluster.rethrowOutage(e);
            }
        }
        return Optional.empty();
    }

    private Optional<Missing> missing(StoredCut cut, Map<String, Long> sizes) {
        List<Manifest.Log> logs = cut.manifest().only(selected).logs();
        Set<String> needed = Stream.concat(
                        logs.stream().flatMap(log -> cut.pieces(log.name()).stream()),
                        withSchemas ? cut.schemas().values().stream() : Stream.empty())
                .map(Piece::pack)
                .collect(Collectors.toSet());
        Stream<Missing> packs = cut.packs().stream()
                .filter(pack -> needed.contains(pack.name()))
                .filter(pack -> sizes.getOrDefault(cuts.key(pack), -1L) != pack.bytes())
                .filter(pack -> lacks(cuts.key(pack), pack.bytes()))
                .map(pack ->
                        new Missing(cuts.key(pack), Long.parseLong(pack.name().split("-", 2)[0])));
        Stream<Missing> blocks = logs.stream()
                .flatMap(log -> cut.runs(log.name()).stream())
                .flatMap(run -> unlisted(run).stream())
                .filter(key -> lacks(key, 1))
                .map(key -> new Missing(key, Long.MAX_VALUE));
        return packs.findFirst().or(blocks::findFirst);
    }

    private Optional<String> unlisted(BlockRun run) {
        try {
            return cuts.blocks().unlisted(run).stream().findFirst();
        } catch (TierFailure e) {
            TieredCluster.rethrowOutage(e);
            throw e;
        }
    }

    /** A listing may be stale, so only a read proves that an object is missing or too short. */
    private boolean lacks(String key, int bytes) {
        try {
            return cuts.store().get(key, bytes - 1L, 1).length == 0;
        } catch (TierFailure e) {
            TieredCluster.rethrowOutage(e);
            return true;
        }
    }
}

package io.thalweg.cli.console.scan;

import com.google.protobuf.ByteString;
import io.thalweg.proto.console.OffsetRange;
import io.thalweg.proto.console.OffsetRangeOrBuilder;
import io.thalweg.proto.console.ScanRequest;
import io.thalweg.proto.v1.HistoryResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Asks a topic's key index at which offsets the keys of a search are. For one step. */
final class KeyLookup {
    private static final int PAGE_RECORDS = 250;

    private final ScanRequest request;
    private final TopicLog log;
    private final Map<ByteString, List<Integer>> partitions = new HashMap<>();
    private boolean unusable;

    /** All offsets with one of the keys in a part of a range, in the order of the search; {@code to} is exclusive. */
    record Hits(NavigableSet<Long> offsets, long from, long to) {}

    KeyLookup(ScanRequest request, TopicLog log) {
        this.request = request;
        this.log = log;
        this.unusable =
                request.getKeysCount() == 0 || request.getRangesList().stream().anyMatch(OffsetRange::getWithoutIndex);
    }

    /** Returns the hits in the part of the range that the search reads next, or null if the range must be scanned. */
    @Nullable
    Hits find(OffsetRangeOrBuilder range) {
        Hits hits = unusable ? null : pageFrom(range, range.getFrom());
        // A history is read forwards only, so a backward search halves the range until a page reaches its end.
        while (hits != null && request.getNewestFirst() && hits.to() < range.getTo()) {
            hits = pageFrom(range, hits.from() + Math.max(1, (range.getTo() - hits.from()) / 2));
        }
        unusable = hits == null;
        return hits;
    }

    private @Nullable Hits pageFrom(OffsetRangeOrBuilder range, long from) {
        NavigableSet<Long> offsets = new TreeSet<>();
        long to = range.getTo();
        for (ByteString key : request.getKeysList()) {
            if (partitions.containsKey(key) && !partitions.get(key).contains(range.getPartition())) {
                continue;
            }
            HistoryResponse page = log.history(key, from, PAGE_RECORDS);
            if (page == null) {
                return null;
            }
            List<Integer> holders =
                    page.getKeyPartitionsCount() > 0 ? page.getKeyPartitionsList() : List.of(page.getPartition());
            partitions.put(key, holders);
            if (page.getPartition() == range.getPartition()) {
                page.getRecordsList().forEach(record -> offsets.add(record.getOffset()));
            }
            // The pages of a moved key come from the lower partitions first.
            if (page.getPartition() <= range.getPartition() && holders.contains(range.getPartition())) {
                to = page.hasNextOffset() ? Math.min(to, page.getNextOffset()) : to;
            }
        }
        NavigableSet<Long> complete = offsets.headSet(to, false);
        return new Hits(request.getNewestFirst() ? complete.descendingSet() : complete, from, to);
    }
}

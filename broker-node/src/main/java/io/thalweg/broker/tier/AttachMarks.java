package io.thalweg.broker.tier;

import io.thalweg.metadata.model.PartitionUid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The empty objects {@code attached/TIERID/CLUSTERID/TOPIC/UID-VERSION}. Each tells the tier's cluster that a topic of
 * another cluster reads the segments of a partition, up to a root version. A restore writes the mark before it checks
 * and attaches the segments, and the other cluster deletes it once it has adopted them.
 *
 * <p>One instance serves the sweeps of a broker, and remembers the marks that delay a deletion. Thread-safe. Methods
 * that take a store block, and throw {@link TierFailure}.
 */
public final class AttachMarks {

    /** From this level on, every broker of the tier's cluster obeys the marks. */
    public static final int FEATURE_LEVEL = 6;

    private static final Pattern KEY = Pattern.compile("attached/[^/]+/([^/]+)/([^/]+)/([1-9]\\d{0,8})-(\\d{1,18})");
    private static final int PAGE_KEYS = 1_000;

    private record Mark(String key, String cluster, String topic, PartitionUid uid, long version) {}

    /** Guarded by this. */
    private final Set<Mark> delaying = new HashSet<>();

    /** The prefix of the marks of one restored topic. */
    public static String prefix(String tierId, String clusterId, String topic) {
        return "attached/" + tierId + "/" + clusterId + "/" + topic + "/";
    }

    public static String key(String prefix, PartitionUid uid, long version) {
        return prefix + uid.value() + "-" + version;
    }

    /** All keys with a prefix. */
    public static List<String> list(TierStore store, String prefix) {
        List<String> keys = new ArrayList<>();
        List<String> page;
        do {
            page = store.list(prefix, keys.isEmpty() ? "" : keys.get(keys.size() - 1), PAGE_KEYS);
            keys.addAll(page);
        } while (page.size() == PAGE_KEYS);
        return keys;
    }

    private static List<Mark> marks(TierStore store, TierKeys keys) {
        return list(store, "attached/" + keys.tierId() + "/").stream()
                .map(KEY::matcher)
                .filter(Matcher::matches)
                .map(parts -> new Mark(
                        parts.group(),
                        parts.group(1),
                        parts.group(2),
                        new PartitionUid(Integer.parseInt(parts.group(3))),
                        Long.parseLong(parts.group(4))))
                .toList();
    }

    /** Returns a listing that is made when the first segment is about to be deleted. */
    public Listing listing() {
        return new Listing();
    }

    /** The marks at one time. It may serve the sweeps of one image, if a catalog had reached that image before. */
    public final class Listing {

        /** Guarded by this. */
        private @Nullable Map<PartitionUid, Mark> highest;

        private Listing() {}

        /** Returns the segments that no mark covers. */
        List<String> unmarked(TierStore store, TierKeys keys, List<String> segments) {
            List<String> unmarked = new ArrayList<>();
            for (String segment : segments) {
                TierKeys.SegmentName name = Objects.requireNonNull(keys.parse(segment));
                Mark mark = highest(store, keys).get(name.uid());
                if (mark == null || name.version() > mark.version()) {
                    unmarked.add(segment);
                } else {
                    delays(mark);
                }
            }
            return unmarked;
        }

        private synchronized Map<PartitionUid, Mark> highest(TierStore store, TierKeys keys) {
            if (highest == null) {
                highest = marks(store, keys).stream()
                        .collect(Collectors.toMap(
                                Mark::uid,
                                mark -> mark,
                                BinaryOperator.maxBy(Comparator.comparingLong(Mark::version))));
            }
            return highest;
        }
    }

    private synchronized void delays(Mark mark) {
        delaying.add(mark);
    }

    /** Forgets the marks that were deleted. Makes no request unless a mark delays a deletion. */
    public void refresh(TierStore store, TierKeys keys) {
        Set<Mark> gone;
        synchronized (this) {
            gone = new HashSet<>(delaying);
        }
        if (!gone.isEmpty()) {
            marks(store, keys).forEach(gone::remove);
            synchronized (this) {
                delaying.removeAll(gone);
            }
        }
    }

    /** The partitions whose garbage has been spared. */
    public synchronized List<PartitionUid> delayed() {
        return delaying.stream().map(Mark::uid).toList();
    }

    /** Names a topic that delays a deletion, and the remedy; empty if there is none. */
    public synchronized String warning() {
        return delaying.stream()
                .map(mark -> "Topic " + mark.topic() + " of cluster " + mark.cluster()
                        + " was restored from them, and has yet to copy them. If that cluster is gone or has finished,"
                        + " delete the objects under "
                        + mark.key().substring(0, mark.key().lastIndexOf('/' + mark.topic() + '/') + 1))
                .min(String::compareTo)
                .orElse("");
    }
}

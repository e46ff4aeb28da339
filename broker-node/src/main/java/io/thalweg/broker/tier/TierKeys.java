package io.thalweg.broker.tier;

import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierSegment;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The keys of one cluster's segments: {@code TIERID/UID/BASEOFFSET-VERSION-NONCE}, which sort by offset. */
public record TierKeys(String tierId) {

    static final String KEEP_MARK = "-keep";

    private static final Pattern SEGMENT =
            Pattern.compile("([1-9]\\d{0,9})/(\\d{20})-(\\d+)-([0-9a-f]{16})(\\.draft-.*)?");

    /** The prefix of all keys. */
    public String prefix() {
        return tierId + "/";
    }

    /** The prefix of a partition's segments. */
    public String partition(PartitionUid uid) {
        return prefix() + uid.value() + "/";
    }

    /** The key of an empty object that keeps the segments of a partition that no image has. It sorts before them. */
    public String keepMark(PartitionUid uid) {
        return partition(uid) + KEEP_MARK;
    }

    /**
     * The key of the producer table that outlives the segments up to an offset. It has the form of a segment's key, so
     * that every release deletes it with its partition, and the version 0, which no segment has.
     */
    public String producers(PartitionUid uid, long endOffset) {
        return segment(new SegmentName(uid, endOffset, 0, 0));
    }

    public String segment(PartitionUid uid, TierSegment segment) {
        return segment(new SegmentName(uid, segment.baseOffset(), segment.version(), segment.nonce()));
    }

    String segment(SegmentName name) {
        return partition(name.uid())
                + String.format(Locale.ROOT, "%020d-%d-%016x", name.baseOffset(), name.version(), name.nonce());
    }

    /** Returns null unless the key is that of a segment of this cluster, or of its unfinished file in a directory. */
    public @Nullable SegmentName parse(String key) {
        if (!key.startsWith(prefix())) {
            return null;
        }
        Matcher parts = SEGMENT.matcher(key.substring(prefix().length()));
        if (!parts.matches()) {
            return null;
        }
        try {
            return new SegmentName(
                    new PartitionUid(Integer.parseInt(parts.group(1))),
                    Long.parseLong(parts.group(2)),
                    Long.parseLong(parts.group(3)),
                    Long.parseUnsignedLong(parts.group(4), 16));
        } catch (NumberFormatException tooLarge) {
            return null;
        }
    }

    /** The components of a segment's key. */
    public record SegmentName(PartitionUid uid, long baseOffset, long version, long nonce) {
        public boolean isProducers() {
            return version == 0;
        }
    }
}

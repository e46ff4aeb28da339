package io.thalweg.broker.tier;

import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.image.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the cluster metadata in the bucket, from which a restore finds the segments of a lost cluster.
 *
 * <p>The key is {@code catalogs/TIERID/INDEX-TIME}, so that one short listing finds all clusters at a location.
 * The object consists of a CRC-32C of the remainder, a format number, the time and the image.
 */
public record Catalog(String tierId, long writtenMillis, ClusterImage image) {

    private static final String PREFIX = "catalogs/";
    private static final Pattern KEY = Pattern.compile(PREFIX + "[^/]+/(\\d{20})-\\d+");
    private static final int FORMAT = 1;
    private static final int HEADER_BYTES = 2 * Integer.BYTES + Long.BYTES;
    private static final int PAGE_KEYS = 1_000;

    /** The ids of the tiers that have a catalog at this location. */
    public static List<String> tierIds(TierStore store) {
        return list(store, PREFIX).stream()
                .filter(KEY.asMatchPredicate())
                .map(key -> key.substring(PREFIX.length(), key.lastIndexOf('/')))
                .distinct()
                .toList();
    }

    /** The prefix of a tier's catalogs. */
    public static String prefix(String tierId) {
        return PREFIX + tierId + "/";
    }

    /** Returns null if the tier has no catalog. Blocks, and throws {@link TierFailure}. */
    public static @Nullable Catalog newest(TierStore store, String tierId) {
        List<String> keys =
                keys(store, tierId).stream().filter(KEY.asMatchPredicate()).toList();
        if (keys.isEmpty()) {
            return null;
        }
        String key = keys.get(keys.size() - 1);
        byte[] content = store.get(key);
        ByteBuffer bytes = ByteBuffer.wrap(content);
        if (content.length < HEADER_BYTES || bytes.getInt() != checksum(content)) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, key + " fails its checksum");
        }
        String unknown = key + " was written by a newer version of thalweg";
        if (bytes.getInt() != FORMAT) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, unknown);
        }
        try {
            return new Catalog(
                    tierId,
                    bytes.getLong(),
                    ImageCodec.decode(Arrays.copyOfRange(content, HEADER_BYTES, content.length)));
        } catch (MalformedImageException e) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, unknown, e);
        }
    }

    /** The keys of a tier's catalogs and of the drafts that a crash has left in a directory, oldest first. */
    static List<String> keys(TierStore store, String tierId) {
        return list(store, prefix(tierId));
    }

    /** Returns the metadata index in a catalog's key, or -1 for any other key. */
    static long indexOf(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    }

    private static List<String> list(TierStore store, String prefix) {
        List<String> keys = new ArrayList<>();
        List<String> page;
        do {
            page = store.list(prefix, keys.isEmpty() ? "" : keys.get(keys.size() - 1), PAGE_KEYS);
            keys.addAll(page);
        } while (page.size() == PAGE_KEYS);
        return keys;
    }

    String key() {
        return PREFIX + tierId + String.format(Locale.ROOT, "/%020d-%d", image.index(), writtenMillis);
    }

    byte[] encode() {
        byte[] encoded = ImageCodec.encode(image);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + encoded.length);
        bytes.putInt(0).putInt(FORMAT).putLong(writtenMillis).put(encoded);
        return bytes.putInt(0, checksum(bytes.array())).array();
    }

    private static int checksum(byte[] content) {
        return SegmentCodec.crc(ByteBuffer.wrap(content).position(Integer.BYTES).slice());
    }
}

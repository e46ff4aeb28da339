package io.thalweg.broker.tier;

import com.google.protobuf.UnsafeByteOperations;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.ImageDecoder;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.image.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the cluster metadata in the bucket, from which a restore finds the segments of a lost cluster.
 *
 * <p>The key is {@code catalogs/TIERID/INDEX-TIME}, so that one short listing finds all clusters at a location.
 * The object consists of a CRC-32C of the remainder, a format number, the time, the revision and digest of its
 * {@link CatalogSchemas}, and the rest of the image.
 */
public record Catalog(String tierId, long writtenMillis, ClusterImage image) {

    private static final String PREFIX = "catalogs/";
    private static final Pattern KEY = Pattern.compile(PREFIX + "[^/]+/(\\d{20})-(\\d{1,18})");
    private static final int FORMAT = 2;
    private static final int HEADER_BYTES = 2 * Integer.BYTES + 3 * Long.BYTES;
    private static final int PAGE_KEYS = 1_000;

    /** An operator creates this object to restore the records although the registry's object is lost. */
    static final String WITHOUT_SCHEMAS = "without-schemas";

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
        List<String> keys = keys(store, tierId);
        List<String> catalogs = among(keys);
        return catalogs.isEmpty()
                ? null
                : read(
                        store,
                        tierId,
                        catalogs.get(catalogs.size() - 1),
                        !keys.contains(prefix(tierId) + WITHOUT_SCHEMAS));
    }

    /** The index of the oldest catalog, or 0. The segments of earlier images may have been deleted. */
    public static long oldestIndex(TierStore store, String tierId) {
        List<String> catalogs = among(store.list(prefix(tierId), "", PAGE_KEYS));
        return catalogs.isEmpty() ? 0 : indexOf(catalogs.get(0));
    }

    /** The keys of complete catalogs. */
    static List<String> among(List<String> keys) {
        return keys.stream().filter(KEY.asMatchPredicate()).toList();
    }

    static Catalog read(TierStore store, String tierId, String key, boolean withSchemas) {
        byte[] content = store.get(key);
        ByteBuffer bytes = ByteBuffer.wrap(content);
        if (content.length < HEADER_BYTES || bytes.getInt() != checksum(content)) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, key + " fails its checksum");
        }
        String unknown = key + " was written by a newer version of thalweg";
        if (bytes.getInt() != FORMAT) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, unknown);
        }
        long writtenMillis = bytes.getLong();
        long revision = bytes.getLong();
        long digest = bytes.getLong();
        var decoder = new ImageDecoder();
        decoder.addHead(UnsafeByteOperations.unsafeWrap(bytes));
        if (withSchemas && revision != 0) {
            readSchemas(store, tierId, revision, digest, decoder);
        }
        try {
            return new Catalog(tierId, writtenMillis, decoder.finish());
        } catch (MalformedImageException e) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, unknown, e);
        }
    }

    private static void readSchemas(TierStore store, String tierId, long revision, long digest, ImageDecoder decoder) {
        String key = CatalogSchemas.key(tierId, revision, digest);
        String damaged = key + " is missing or corrupt. If the cluster still runs, delete that object, and the next"
                + " catalog replaces it. To restore without it, create the empty object " + prefix(tierId)
                + WITHOUT_SCHEMAS;
        try {
            CatalogSchemas.decode(store.get(key), decoder);
        } catch (MalformedImageException e) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, damaged, e);
        } catch (TierFailure e) {
            throw e.isDamage() ? new TierFailure(e.kind(), damaged, e) : e;
        }
        if (decoder.schemaDigest(revision) != digest) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, damaged);
        }
    }

    /** The keys of a tier's catalogs, oldest first, and then of the objects beside them. Includes drafts. */
    public static List<String> keys(TierStore store, String tierId) {
        return list(store, prefix(tierId));
    }

    /** Returns the metadata index in a catalog's key, or -1 for any other key. */
    static long indexOf(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    }

    /** Returns the time in the key of a complete catalog. */
    static long millisOf(String key) {
        return Long.parseLong(key.substring(key.lastIndexOf('-') + 1));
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
        byte[] encoded = ImageCodec.headForBackup(image);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + encoded.length);
        bytes.putInt(0).putInt(FORMAT).putLong(writtenMillis);
        bytes.putLong(image.schemas().revision())
                .putLong(image.schemas().digest())
                .put(encoded);
        return bytes.putInt(0, checksum(bytes.array())).array();
    }

    private static int checksum(byte[] content) {
        return SegmentCodec.crc(ByteBuffer.wrap(content).position(Integer.BYTES).slice());
    }
}

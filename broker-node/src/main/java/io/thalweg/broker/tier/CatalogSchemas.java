package io.thalweg.broker.tier;

import com.google.protobuf.ByteString;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.ImageDecoder;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.image.ClusterImage;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The schema registry of a {@link Catalog}. It can be large and rarely changes, so catalogs share it as the object
 * {@code catalogs/TIERID/schemas-REVISION-DIGEST}. The object consists of the registry's parts, each after its length.
 * They are encoded on demand, so an upload needs no copy of the registry.
 */
final class CatalogSchemas implements TierStore.Body {

    /** Also matches the drafts that a crash has left in a directory. */
    private static final Pattern KEY = Pattern.compile(".*/schemas-(\\d{20})-[^/]+");

    private final ClusterImage image;
    private final long length;
    private final byte[] md5;

    CatalogSchemas(ClusterImage image) {
        this.image = image;
        MessageDigest digest = SegmentCodec.newMd5();
        long bytes = 0;
        for (Iterator<ByteBuffer> chunks = chunks(); chunks.hasNext(); ) {
            ByteBuffer chunk = chunks.next();
            bytes += chunk.remaining();
            digest.update(chunk);
        }
        this.length = bytes;
        this.md5 = digest.digest();
    }

    static String key(String tierId, long revision, long digest) {
        return Catalog.prefix(tierId) + String.format(Locale.ROOT, "schemas-%020d-%016x", revision, digest);
    }

    /**
     * Returns the registries that no catalog from this index on uses. A revision is the index of a change, so a catalog
     * uses the highest revision up to its index.
     */
    static List<String> superseded(List<String> keys, long index) {
        long used = keys.stream()
                .mapToLong(CatalogSchemas::revisionOf)
                .filter(revision -> revision <= index)
                .max()
                .orElse(0);
        return keys.stream().filter(key -> revisionOf(key) < used).toList();
    }

    static boolean isNewer(String key, long index) {
        return KEY.matcher(key).matches() && revisionOf(key) > index;
    }

    private static long revisionOf(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() ? Long.parseLong(parts.group(1)) : Long.MAX_VALUE;
    }

    /** The caller must compare the digest of the result. */
    static void decode(byte[] content, ImageDecoder decoder) throws MalformedImageException {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        while (bytes.remaining() >= Integer.BYTES) {
            long length = Math.min(Integer.toUnsignedLong(bytes.getInt()), bytes.remaining());
            decoder.addSchemaPart(ByteString.copyFrom(bytes, (int) length));
        }
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public byte[] md5() {
        return md5.clone();
    }

    @Override
    public Iterator<ByteBuffer> chunks() {
        Iterator<ByteString> parts = ImageCodec.schemaParts(image);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return parts.hasNext();
            }

            @Override
            public ByteBuffer next() {
                ByteString part = parts.next();
                return ByteBuffer.allocate(Integer.BYTES + part.size())
                        .putInt(part.size())
                        .put(part.asReadOnlyByteBuffer())
                        .flip();
            }
        };
    }
}

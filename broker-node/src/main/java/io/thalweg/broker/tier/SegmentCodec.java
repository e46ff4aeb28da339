package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * The bytes of a segment. Numbers are big-endian.
 *
 * <pre>
 * segment   = blocks, index, directory, trailer, [length, producers, trailer]
 * index     = MAGIC, count, count * (the fields of a TierBlock, length of its bits, bits)
 * directory = MAGIC, count, count * (entry, highest create time), count, count * entry
 * producers = checksum, first covered offset, the rows of RebuiltProducers
 * trailer   = the segment's own entry, MAGIC
 * entry     = the fields of a TierSegment
 * </pre>
 *
 * <p>Each checksum is stored with the reference to its part, so an intact object under the wrong key is detected too.
 * The trailer is read before a release, and if a later segment's directory is lost. Release 0.4.0 neither writes
 * nor reads anything after the first trailer. The second one lets a search describe an object from its size.
 */
final class SegmentCodec {

    /** "TWS" and the format version. */
    private static final int MAGIC = 0x54575301;

    static final int ENTRY_BYTES = 14 * Long.BYTES + 7 * Integer.BYTES + 1;
    static final int TRAILER_BYTES = ENTRY_BYTES + Integer.BYTES;
    private static final int BLOCK_ENTRY_BYTES = 4 * Long.BYTES + 4 * Integer.BYTES;

    private SegmentCodec() {}

    static byte[] encode(SegmentIndex index) {
        int bytes = index.blocks().stream()
                .mapToInt(block -> BLOCK_ENTRY_BYTES + block.aborted().toByteArray().length)
                .sum();
        ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES + bytes);
        out.putInt(MAGIC).putInt(index.blocks().size());
        for (TierBlock block : index.blocks()) {
            byte[] bits = block.aborted().toByteArray();
            out.putLong(block.baseOffset()).putLong(block.nextOffset());
            out.putInt(block.position()).putInt(block.length()).putInt(block.crc());
            out.putLong(block.maxCreateMillis()).putLong(block.records());
            out.putInt(bits.length).put(bits);
        }
        return out.array();
    }

    static byte[] encode(TierDirectory directory) {
        ByteBuffer out = ByteBuffer.allocate(3 * Integer.BYTES
                + directory.pages().size() * (ENTRY_BYTES + Long.BYTES)
                + directory.segments().size() * ENTRY_BYTES);
        out.putInt(MAGIC).putInt(directory.pages().size());
        directory.pages().forEach(page -> putEntry(out, page.last()).putLong(page.maxCreateMillis()));
        out.putInt(directory.segments().size());
        directory.segments().forEach(segment -> putEntry(out, segment));
        return out.array();
    }

    /** Everything that follows the blocks. */
    static byte[] footer(byte[] index, byte[] directory, TierSegment segment, byte[] producers) {
        ByteBuffer out = ByteBuffer.allocate(
                index.length + directory.length + Integer.BYTES + producers.length + 2 * TRAILER_BYTES);
        putEntry(out.put(index).put(directory), segment).putInt(MAGIC);
        return putEntry(out.putInt(producers.length).put(producers), segment)
                .putInt(MAGIC)
                .array();
    }

    /** Decodes bytes that have passed their checksum. */
    static SegmentIndex index(ByteBuffer in) {
        requireMagic(in);
        return new SegmentIndex(list(
                in,
                () -> new TierBlock(
                        in.getLong(),
                        in.getLong(),
                        in.getInt(),
                        in.getInt(),
                        in.getInt(),
                        in.getLong(),
                        in.getLong(),
                        bits(in))));
    }

    /** Decodes bytes that have passed their checksum. */
    static TierDirectory directory(ByteBuffer in) {
        requireMagic(in);
        return new TierDirectory(
                list(in, () -> new TierDirectory.Page(entry(in), in.getLong())), list(in, () -> entry(in)));
    }

    /** The link to the newest segment of a directory. */
    static TierSegment.Link linkTo(TierDirectory directory) {
        if (directory.equals(TierDirectory.EMPTY)) {
            return TierSegment.Link.NONE;
        }
        boolean endsPage = directory.segments().isEmpty();
        TierSegment newest = endsPage
                ? directory.pages().get(directory.pages().size() - 1).last()
                : directory.segments().get(directory.segments().size() - 1);
        return new TierSegment.Link(
                newest.baseOffset(),
                newest.version(),
                newest.nonce(),
                trailerPosition(newest),
                entryCrc(newest),
                endsPage);
    }

    static int trailerPosition(TierSegment segment) {
        TierSegment.Layout layout = segment.layout();
        return layout.dataBytes() + layout.indexBytes() + layout.directoryBytes();
    }

    static int entryCrc(TierSegment segment) {
        return crc(putEntry(ByteBuffer.allocate(ENTRY_BYTES), segment).flip());
    }

    static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    static MessageDigest newMd5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Tiering needs MD5 for the Content-MD5 header, but this JVM lacks it.", e);
        }
    }

    private static void requireMagic(ByteBuffer in) {
        if (in.getInt() != MAGIC) {
            throw new TierFailure(
                    TierFailure.Kind.CORRUPT, "A segment has the format of a newer release. Upgrade this broker.");
        }
    }

    private static <T> List<T> list(ByteBuffer in, Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            elements.add(element.get());
        }
        return elements;
    }

    private static BitSet bits(ByteBuffer in) {
        byte[] bits = new byte[in.getInt()];
        in.get(bits);
        return BitSet.valueOf(bits);
    }

    private static ByteBuffer putEntry(ByteBuffer out, TierSegment segment) {
        TierSegment.Layout layout = segment.layout();
        TierSegment.Times times = segment.times();
        TierSegment.Totals totals = segment.totals();
        out.putLong(segment.version()).putLong(segment.nonce());
        out.putLong(segment.baseOffset()).putLong(segment.nextOffset());
        out.putInt(layout.dataBytes()).putInt(layout.indexBytes()).putInt(layout.indexCrc());
        out.putInt(layout.directoryBytes()).putInt(layout.directoryCrc());
        TierSegment.Link previous = layout.previous();
        out.putLong(previous.baseOffset()).putLong(previous.version()).putLong(previous.nonce());
        out.putInt(previous.trailerPosition()).putInt(previous.trailerCrc()).put((byte) (previous.endsPage() ? 1 : 0));
        out.putLong(times.minAppendMillis()).putLong(times.maxAppendMillis()).putLong(times.maxCreateMillis());
        return out.putLong(totals.bytesEnd())
                .putLong(totals.recordsBefore())
                .putLong(totals.recordsEnd())
                .putLong(totals.maxCreateMillis());
    }

    static TierSegment entry(ByteBuffer in) {
        return new TierSegment(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new TierSegment.Layout(
                        in.getInt(),
                        in.getInt(),
                        in.getInt(),
                        in.getInt(),
                        in.getInt(),
                        new TierSegment.Link(
                                in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.get() != 0)),
                new TierSegment.Times(in.getLong(), in.getLong(), in.getLong()),
                new TierSegment.Totals(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
    }
}

package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.compression.SnappyBlocks;
import java.nio.ByteBuffer;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.Nullable;

/**
 * Looks at how a compressed record section is framed, without unpacking it: magic, header, lengths of its blocks, and
 * the size where the frame tells it. What no reader could read is found so, for less than the checksum costs; damage
 * inside a block is not. Used once.
 */
final class SectionFrame {
    /** A record set needs that much for a record without content. */
    private static final long LEAST_RECORD_BYTES = 2;

    /** Up to that many the tag of a snappy element says how many bytes follow it. */
    private static final int SHORT_LITERALS = 60;

    private static final int MOST_ZSTD_BLOCK_BYTES = 128 << 10;

    private static final int SKIPPABLE_MAGIC = 0x184D2A50;
    private static final int SKIPPABLE_MASK = ~0xf;
    private static final String CUT_OFF = "it is truncated";

    private static final XXHash32 HASH = XXHashFactory.fastestJavaInstance().hash32();

    private final ByteBuffer bytes;
    private final int end;
    private int at;
    /** Bytes that it surely holds, and whether it holds more than these. */
    private long content;

    private boolean more;

    private SectionFrame(ByteBuffer section) {
        bytes = section;
        at = section.position();
        end = section.limit();
    }

    /**
     * What makes a section unreadable, for people, or null if nothing is seen.
     *
     * @param section big-endian, from position to limit
     * @param records how many it should hold
     */
    static @Nullable String problem(Codec codec, ByteBuffer section, int records) {
        SectionFrame frame = new SectionFrame(section);
        String problem = switch (codec) {
            case NONE -> null;
            case GZIP -> frame.gzip();
            case SNAPPY -> frame.snappy();
            case LZ4 -> frame.frames(codec);
            case ZSTD -> frame.frames(codec);
        };
        return problem != null || codec == Codec.NONE ? problem : frame.size(records);
    }

    /** The same for Kafka records: snappy may be framed, and LZ4 must be what Kafka's Java client reads. */
    static @Nullable String kafkaProblem(Codec codec, ByteBuffer section, int records) {
        if (codec == Codec.SNAPPY && SnappyBlocks.isFramed(section, section.position())) {
            SectionFrame frame = new SectionFrame(section);
            String problem = frame.snappyBlocks();
            return problem != null ? problem : frame.size(records);
        }
        String problem = problem(codec, section, records);
        boolean linked = problem == null && codec == Codec.LZ4 && (section.get(section.position() + 4) & 0x20) == 0;
        return linked ? "its blocks are linked, which Kafka's clients cannot read" : problem;
    }

    private @Nullable String snappyBlocks() {
        while (at < end) {
            if (SnappyBlocks.isFramed(bytes, at)) {
                at += SnappyBlocks.HEADER_BYTES;
                continue;
            }
            int length = end - at < Integer.BYTES ? -1 : bytes.getInt(at);
            if (length < 1 || !skip(Integer.BYTES + (long) length)) {
                return CUT_OFF;
            }
            SectionFrame block = new SectionFrame(bytes.slice(at - length, length));
            if (!block.snappyLength() || block.content > Codec.MAX_SNAPPY_EXPANSION * length) {
                return "it has an invalid snappy block";
            }
            add(block.content);
        }
        return null;
    }

    private @Nullable String size(int records) {
        if (content > BatchRecords.MAX_SECTION_BYTES) {
            return "it holds " + content + " bytes or more, at most " + BatchRecords.MAX_SECTION_BYTES + " are allowed";
        }
        return !more && content < LEAST_RECORD_BYTES * records
                ? "it holds " + content + " bytes, too few for " + records + " records"
                : null;
    }

    private @Nullable String gzip() {
        int size = end - at;
        boolean known =
                size >= 18 && u8(at) == 0x1f && u8(at + 1) == 0x8b && u8(at + 2) == 8 && (u8(at + 3) & 0xe0) == 0;
        if (!known) {
            return "it is not a gzip member";
        }
        if (u8(at + 3) == 0 && ((u8(at + 10) >> 1) & 3) == 3) {
            return "its first block has an unknown type";
        }
        // Of the last member, if there are several.
        content = int32(end - 4) & 0xffffffffL;
        more = true;
        return null;
    }

    private @Nullable String snappy() {
        int packed = end - at;
        if (snappyLength()) {
            return snappyElements(packed);
        }
        return packed < 5 ? CUT_OFF : "it does not begin with the length of a raw snappy block";
    }

    /** Reads what a raw block holds; false if it does not begin with such a number. */
    private boolean snappyLength() {
        for (int shift = 0; shift < 35 && at < end; shift += 7) {
            int next = u8(at++);
            content |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return true;
            }
        }
        return false;
    }

    /** The first element cannot copy from what is before it, and the first byte of a record set is no zero. */
    private @Nullable String snappyElements(int packed) {
        if (content > Codec.MAX_SNAPPY_EXPANSION * packed) {
            return packed + " bytes cannot hold " + content;
        }
        int tag = at < end ? u8(at) : 0;
        int literals = (tag >> 2) + 1;
        if (literals <= SHORT_LITERALS && literals > end - at - 1) {
            return CUT_OFF;
        }
        boolean zero = literals <= SHORT_LITERALS && u8(at + 1) == 0;
        return (tag & 3) != 0 || zero ? "it is not a raw snappy block; the framing format is not allowed" : null;
    }

    private @Nullable String frames(Codec codec) {
        do {
            if (end - at < 8) {
                return CUT_OFF;
            }
            int magic = int32(at);
            at += 4;
            String problem;
            if ((magic & SKIPPABLE_MASK) == SKIPPABLE_MAGIC) {
                problem = skip(4 + (int32(at) & 0xffffffffL)) ? null : CUT_OFF;
            } else {
                problem = codec == Codec.LZ4 ? lz4(magic) : zstd(magic);
            }
            if (problem != null) {
                return problem;
            }
        } while (at < end);
        return null;
    }

    private @Nullable String lz4(int magic) {
        int descriptor = at;
        int flags = u8(at);
        int blockCode = u8(at + 1) >> 4;
        boolean sized = (flags & 0x08) != 0;
        if (magic != 0x184D2204 || (flags & 0xc2) != 0x40 || (u8(at + 1) & 0x8f) != 0 || blockCode < 4) {
            return "it is not an LZ4 frame";
        }
        if ((flags & 1) != 0) {
            return "it needs a dictionary";
        }
        if (!skip(sized ? 10 : 2) || at >= end) {
            return CUT_OFF;
        }
        if (u8(at) != ((HASH.hash(bytes, descriptor, at - descriptor, 0) >> 8) & 0xff)) {
            return "the checksum of its header does not match";
        }
        if (sized) {
            add(int64(descriptor + 2));
        }
        at++;
        return lz4Blocks(flags, 1L << (8 + 2 * blockCode), sized);
    }

    private @Nullable String lz4Blocks(int flags, long largest, boolean sized) {
        while (end - at >= 4) {
            int header = int32(at);
            at += 4;
            if (header == 0) {
                return (flags & 0x04) == 0 || skip(4) ? null : CUT_OFF;
            }
            long length = header & 0x7fffffffL;
            if (length > largest) {
                return "it has a block of " + length + " bytes, more than its header allows";
            }
            if (!sized) {
                add(header < 0 ? length : 0);
                more |= header > 0;
            }
            if (!skip(length + ((flags & 0x10) == 0 ? 0 : 4))) {
                return CUT_OFF;
            }
        }
        return CUT_OFF;
    }

    private @Nullable String zstd(int magic) {
        int flags = u8(at++);
        if (magic != 0xFD2FB528 || (flags & 0x08) != 0) {
            return "it is not a zstd frame";
        }
        boolean single = (flags & 0x20) != 0;
        if (!single) {
            int window = u8(at++);
            long base = 1L << (10 + (window >> 3));
            if (base + base / 8 * (window & 7) > 1L << 27) {
                return "its window exceeds the readers' limit of 128 MiB";
            }
        }
        int dictionaryBytes = (1 << (flags & 3)) >> 1;
        int sizeBytes = flags >> 6 == 0 ? (single ? 1 : 0) : 1 << (flags >> 6);
        int dictionary = at;
        if (!skip(dictionaryBytes + (long) sizeBytes)) {
            return CUT_OFF;
        }
        if (number(dictionary, dictionaryBytes) != 0) {
            return "it needs a dictionary";
        }
        if (sizeBytes > 0) {
            add(number(at - sizeBytes, sizeBytes) + (sizeBytes == 2 ? 256 : 0));
        }
        return zstdBlocks((flags & 0x04) != 0, sizeBytes > 0);
    }

    private @Nullable String zstdBlocks(boolean checksum, boolean sized) {
        while (end - at >= 3) {
            int header = (int) number(at, 3);
            int type = (header >> 1) & 3;
            int length = header >> 3;
            if (type == 3 || length > MOST_ZSTD_BLOCK_BYTES) {
                return "it has a block with an invalid type or size";
            }
            if (!sized) {
                add(type == 2 ? 0 : length);
                more |= type == 2;
            }
            if (!skip(3 + (type == 1 ? 1 : length))) {
                return CUT_OFF;
            }
            if ((header & 1) != 0) {
                return !checksum || skip(4) ? null : CUT_OFF;
            }
        }
        return CUT_OFF;
    }

    /** Adds a size that may be any number of 64 bits. */
    private void add(long size) {
        content = size < 0 || size > Integer.MAX_VALUE
                ? Long.MAX_VALUE / 2
                : Math.min(content + size, Long.MAX_VALUE / 2);
    }

    /** Moves on; false if that is beyond the end. */
    private boolean skip(long length) {
        if (length > end - at) {
            return false;
        }
        at += (int) length;
        return true;
    }

    private int u8(int index) {
        return bytes.get(index) & 0xff;
    }

    private int int32(int index) {
        return Integer.reverseBytes(bytes.getInt(index));
    }

    private long int64(int index) {
        return Long.reverseBytes(bytes.getLong(index));
    }

    /** Up to eight bytes, the lowest first. */
    private long number(int index, int count) {
        long value = 0;
        for (int i = 0; i < count; i++) {
            value |= (long) u8(index + i) << (8 * i);
        }
        return value;
    }
}

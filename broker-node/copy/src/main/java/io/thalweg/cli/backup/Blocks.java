package io.thalweg.cli.backup;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.cli.backup.BlockRun.Edge;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The blocks of one continuous backup. A block is an immutable object with a header and consecutive batches of one log.
 * Its key follows from its {@link BlockRun} and its number, so no index lists it. Thread-safe. Methods block, and throw
 * {@link TierFailure}.
 */
public record Blocks(TierStore store, String prefix) {

    /** The offset and position of both edges, the CRC-32C of the batches, and the CRC-32C of the key and the header. */
    public static final int HEADER_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES;

    private static final int CHECKED_BYTES = HEADER_BYTES - Integer.BYTES;

    /** The header of a block. */
    public record Header(Edge start, Edge end, int crc) {}

    public String key(String run, int number) {
        return prefix + name(run, number);
    }

    private static String name(String run, int number) {
        return String.format(Locale.ROOT, "%s/%010d", run, number);
    }

    /** @param content the batches, after {@link #HEADER_BYTES} that this method fills in */
    public void write(String run, Edge start, Edge end, byte[] content) {
        ByteBuffer header = ByteBuffer.wrap(content)
                .putLong(start.offset())
                .putLong(start.position())
                .putLong(end.offset())
                .putLong(end.position())
                .putInt(Piece.checksum(content, HEADER_BYTES, content.length - HEADER_BYTES));
        header.putInt(checksum(run, start.number(), content));
        store.put(key(run, start.number()), content);
    }

    private static int checksum(String run, int number, byte[] content) {
        var crc = new CRC32C();
        crc.update(name(run, number).getBytes(StandardCharsets.US_ASCII));
        crc.update(content, 0, CHECKED_BYTES);
        return (int) crc.getValue();
    }

    private Header header(BlockRun run, int number, byte[] content) {
        ByteBuffer header = ByteBuffer.wrap(content);
        if (content.length < HEADER_BYTES || header.getInt(CHECKED_BYTES) != checksum(run.name(), number, content)) {
            throw corrupt(run, number);
        }
        return new Header(
                new Edge(number, header.getLong(), header.getLong()),
                new Edge(number + 1, header.getLong(), header.getLong()),
                header.getInt());
    }

    private TierFailure corrupt(BlockRun run, int number) {
        return new TierFailure(TierFailure.Kind.CORRUPT, key(run.name(), number) + " fails its checksum");
    }

    /** Finds the block with an offset of a run. The requests are logarithmic in its distance from the first block. */
    public Header find(BlockRun run, long offset) {
        int low = run.first().number();
        int high = run.end().number();
        while (low < high) {
            int number = low + Math.min(low - run.first().number(), (high - low) / 2);
            Header header = header(run, number, store.get(key(run.name(), number), 0, HEADER_BYTES));
            if (offset < header.start().offset()) {
                high = number;
            } else if (offset >= header.end().offset()) {
                low = number + 1;
            } else {
                return header;
            }
        }
        throw new TierFailure(TierFailure.Kind.CORRUPT, prefix + run.name() + " has no block for offset " + offset);
    }

    /** A block, which has been verified. */
    public static final class Block {
        private final Header header;
        private final byte[] batches;

        private Block(Header header, byte[] batches) {
            this.header = header;
            this.batches = batches;
        }

        public Header header() {
            return header;
        }

        /** Without the batches outside the run's offsets. */
        public byte[] batches() {
            return batches;
        }
    }

    public Block read(BlockRun run, int number) {
        String key = key(run.name(), number);
        byte[] content = store.get(key);
        Header header = header(run, number, content);
        int length = (int) (header.end().position() - header.start().position());
        var whole = new Piece(
                key,
                HEADER_BYTES,
                length,
                header.crc(),
                header.start().offset(),
                header.end().offset(),
                false);
        try {
            return new Block(header, whole.within(run.from(), run.to()).batches(content, HEADER_BYTES));
        } catch (TierFailure e) {
            throw corrupt(run, number);
        }
    }

    /** Returns the key of the first block that a listing lacks. */
    Optional<String> unlisted(BlockRun run) {
        String folder = prefix + run.name() + "/";
        int next = run.first().number();
        String after = next == 0 ? "" : key(run.name(), next - 1);
        while (next < run.end().number()) {
            List<String> page = store.list(folder, after, StoredCuts.PAGE_KEYS);
            for (String key : page) {
                next += key.equals(key(run.name(), next)) ? 1 : 0;
            }
            if (page.size() < StoredCuts.PAGE_KEYS) {
                break;
            }
            after = page.get(page.size() - 1);
        }
        return next < run.end().number() ? Optional.of(key(run.name(), next)) : Optional.empty();
    }
}

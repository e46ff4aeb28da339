package io.thalweg.broker.tier;

import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** A segment that is ready to be sent. It reads its batches again, one block at a time. */
public final class SegmentUpload implements TierStore.Body {

    private final TierSegment segment;
    private final BatchSource source;
    private final List<TierBlock> blocks;
    private final byte[] footer;
    private final byte[] md5;

    SegmentUpload(TierSegment segment, BatchSource source, List<TierBlock> blocks, byte[] footer, byte[] md5) {
        this.segment = segment;
        this.source = source;
        this.blocks = List.copyOf(blocks);
        this.footer = footer;
        this.md5 = md5;
    }

    public TierSegment segment() {
        return segment;
    }

    /**
     * Stores the segment, and reads its index and directory back. Blocks.
     *
     * @throws TierFailure if the bucket fails
     * @throws SourceChangedException if the log no longer has the batches
     */
    public void send(TierStore store, TierKeys keys, PartitionUid uid) {
        String key = keys.segment(uid, segment);
        store.put(key, this);
        if (!Arrays.equals(footer, store.get(key, segment.layout().dataBytes(), footer.length))) {
            throw new TierFailure(
                    TierFailure.Kind.CORRUPT,
                    "The object " + key + " differs from what was just uploaded. Check the object store.");
        }
    }

    @Override
    public long length() {
        return (long) segment.layout().dataBytes() + footer.length;
    }

    @Override
    public byte[] md5() {
        return md5.clone();
    }

    @Override
    public Iterator<ByteBuffer> chunks() {
        var memory = new ReusedBuffer();
        return IntStream.rangeClosed(0, blocks.size())
                .mapToObj(i -> i < blocks.size() ? readAgain(blocks.get(i), memory) : ByteBuffer.wrap(footer))
                .iterator();
    }

    private ByteBuffer readAgain(TierBlock block, ReusedBuffer memory) {
        ByteBuffer bytes = source.read(block.baseOffset(), block.nextOffset(), block.length(), memory)
                .batches();
        if (bytes.remaining() != block.length() || SegmentCodec.crc(bytes) != block.crc()) {
            throw new SourceChangedException(block.baseOffset());
        }
        return bytes.duplicate();
    }
}

package io.thalweg.broker.tier;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/** The content of an object that is in memory. */
final class ArrayBody implements TierStore.Body {

    private final byte[] content;

    ArrayBody(byte[] content) {
        this.content = content;
    }

    @Override
    public long length() {
        return content.length;
    }

    @Override
    public byte[] md5() {
        return SegmentCodec.newMd5().digest(content);
    }

    @Override
    public Iterator<ByteBuffer> chunks() {
        return List.of(ByteBuffer.wrap(content)).iterator();
    }
}

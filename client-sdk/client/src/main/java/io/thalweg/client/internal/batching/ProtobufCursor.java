package io.thalweg.client.internal.batching;

import io.thalweg.codec.varint.Varints;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Reads the records of a {@code RecordSet}. Each offset of the batch has a record. */
final class ProtobufCursor extends RecordCursor {
    private final long baseTime;

    ProtobufCursor(byte[] data, int start, int end, FetchedBatch batch) {
        super(data, start, end, batch.recordCount());
        this.baseTime = batch.baseCreateTime();
    }

    @Override
    boolean readRecord() throws IOException {
        while (position < end) {
            int tag = tag(end);
            if (tag == Wire.FIELD_1_BYTES) {
                int length = length(end);
                readFields(position + length);
                offsetDelta++;
                return true;
            }
            skip(tag, end);
        }
        return false;
    }

    private void readFields(int recordEnd) throws IOException {
        keyStart = ABSENT;
        valueStart = ABSENT;
        createTime = baseTime;
        while (position < recordEnd) {
            int tag = tag(recordEnd);
            switch (tag) {
                case Wire.FIELD_1_BYTES -> {
                    keyLength = length(recordEnd);
                    keyStart = position;
                    position += keyLength;
                }
                case Wire.FIELD_2_BYTES -> {
                    valueLength = length(recordEnd);
                    valueStart = position;
                    position += valueLength;
                }
                case Wire.FIELD_3_BYTES -> {
                    int length = length(recordEnd);
                    readHeader(position + length);
                }
                case Wire.FIELD_4_VARINT -> createTime = baseTime + Varints.unzigzag(varint(recordEnd));
                default -> skip(tag, recordEnd);
            }
        }
    }

    private void readHeader(int headerEnd) throws IOException {
        if (!countHeader(headerEnd - position)) {
            position = headerEnd;
            return;
        }
        String name = "";
        int start = position;
        int size = 0;
        while (position < headerEnd) {
            int tag = tag(headerEnd);
            if (tag == Wire.FIELD_1_BYTES) {
                int length = length(headerEnd);
                name = new String(data, position, length, StandardCharsets.UTF_8);
                position += length;
            } else if (tag == Wire.FIELD_2_BYTES) {
                size = length(headerEnd);
                start = position;
                position += size;
            } else {
                skip(tag, headerEnd);
            }
        }
        keepHeader(name, start, size);
    }

    private void skip(int tag, int limit) throws IOException {
        switch (tag & 7) {
            case Wire.TYPE_VARINT -> varint(limit);
            case Wire.TYPE_FIXED64 -> position += 8;
            case Wire.TYPE_BYTES -> {
                int length = length(limit);
                position += length;
            }
            case Wire.TYPE_FIXED32 -> position += 4;
            default -> throw new IOException("unknown protobuf wire type in tag " + tag);
        }
        if (position > limit) {
            throw new IOException("a field extends past the end of its message");
        }
    }

    private int tag(int limit) throws IOException {
        long tag = varint(limit);
        if (tag <= 7 || tag > 0xffffffffL) {
            throw new IOException("no protobuf field has the tag " + tag);
        }
        return (int) tag;
    }

    private int length(int limit) throws IOException {
        long length = varint(limit);
        if (length < 0 || length > limit - position) {
            throw new IOException("a field of " + length + " bytes extends past the end of its message");
        }
        return (int) length;
    }
}

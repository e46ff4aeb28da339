package io.thalweg.broker.record;

import io.thalweg.codec.varint.Varints;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the records of a {@link RecordWalk} in either encoding into a growing array, without an object per record. */
final class SectionWriter {
    private byte[] bytes;
    private int size;

    SectionWriter(int expectedBytes) {
        bytes = new byte[expectedBytes];
    }

    int size() {
        return size;
    }

    /** Forgets what was written from there on. */
    void cutTo(int newSize) {
        size = newSize;
    }

    /** What was written from there on, as a view that is good until more is written. Its index 0 is that place. */
    ByteBuffer from(int start) {
        return ByteBuffer.wrap(bytes, start, size - start).slice();
    }

    byte[] copyFrom(int start) {
        return Arrays.copyOfRange(bytes, start, size);
    }

    /** Leaves room for a header, filled with zeros. */
    void zeros(int count) {
        ensure(count);
        Arrays.fill(bytes, size, size + count, (byte) 0);
        size += count;
    }

    void put(ByteBuffer source) {
        put(source, source.position(), source.remaining());
    }

    /** Writes the present record of the walk as Kafka encodes one. */
    void kafkaRecord(RecordWalk walk, int offsetDelta, long createTimeDelta) {
        int length = 1
                + Varints.size(Varints.zigzag(createTimeDelta))
                + Varints.size(Varints.zigzag(offsetDelta))
                + kafkaSize(walk.keyLength())
                + kafkaSize(walk.valueLength())
                + Varints.size(Varints.zigzag(walk.headerCount()));
        HeaderWalk header = walk.walkHeaders();
        for (int i = 0; i < walk.headerCount() && header.next(); i++) {
            length += kafkaSize(header.nameLength()) + kafkaSize(header.valueLength());
        }
        varint(Varints.zigzag(length));
        zeros(1);
        varint(Varints.zigzag(createTimeDelta));
        varint(Varints.zigzag(offsetDelta));
        kafkaField(walk.bytes(), walk.keyAt(), walk.keyLength());
        kafkaField(walk.bytes(), walk.valueAt(), walk.valueLength());
        varint(Varints.zigzag(walk.headerCount()));
        header = walk.walkHeaders();
        for (int i = 0; i < walk.headerCount() && header.next(); i++) {
            kafkaField(walk.bytes(), header.nameAt(), header.nameLength());
            kafkaField(walk.bytes(), header.valueAt(), header.valueLength());
        }
    }

    /** Writes a record as Kafka encodes one. */
    void kafkaRecord(PlainRecord record, int offsetDelta, long createTimeDelta) {
        List<RecordHeader> headers = record.headers();
        ByteBuffer[] names = new ByteBuffer[headers.size()];
        int length = 1
                + Varints.size(Varints.zigzag(createTimeDelta))
                + Varints.size(Varints.zigzag(offsetDelta))
                + kafkaSize(record.key())
                + kafkaSize(record.value())
                + Varints.size(Varints.zigzag(names.length));
        for (int i = 0; i < names.length; i++) {
            names[i] = ByteBuffer.wrap(headers.get(i).name().getBytes(StandardCharsets.UTF_8));
            length += kafkaSize(names[i]) + kafkaSize(kafkaValue(headers.get(i)));
        }
        varint(Varints.zigzag(length));
        zeros(1);
        varint(Varints.zigzag(createTimeDelta));
        varint(Varints.zigzag(offsetDelta));
        kafkaField(record.key());
        kafkaField(record.value());
        varint(Varints.zigzag(names.length));
        for (int i = 0; i < names.length; i++) {
            kafkaField(names[i]);
            kafkaField(kafkaValue(headers.get(i)));
        }
    }

    private static @Nullable ByteBuffer kafkaValue(RecordHeader header) {
        return header.nullValue() ? null : header.value();
    }

    private static int kafkaSize(@Nullable ByteBuffer field) {
        return kafkaSize(field == null ? RecordWalk.ABSENT : field.remaining());
    }

    private void kafkaField(@Nullable ByteBuffer field) {
        if (field == null) {
            varint(Varints.zigzag(RecordWalk.ABSENT));
        } else {
            kafkaField(field, field.position(), field.remaining());
        }
    }

    private static int kafkaSize(int length) {
        return Varints.size(Varints.zigzag(length)) + Math.max(0, length);
    }

    private void kafkaField(ByteBuffer source, int at, int length) {
        varint(Varints.zigzag(length));
        if (length > 0) {
            put(source, at, length);
        }
    }

    /** Writes the present record of the walk as a field of a {@code RecordSet}. */
    void protobufRecord(RecordWalk walk, long createTimeDelta) {
        int length = protobufSize(walk.keyLength())
                + protobufSize(walk.valueLength())
                + (createTimeDelta == 0 ? 0 : 1 + Varints.size(Varints.zigzag(createTimeDelta)));
        HeaderWalk header = walk.walkHeaders();
        for (int i = 0; i < walk.headerCount() && header.next(); i++) {
            length += protobufSize(protobufHeaderSize(walk.bytes(), header));
        }
        varint(RecordFields.SET_RECORDS);
        varint(length);
        protobufField(RecordFields.RECORD_KEY, walk.bytes(), walk.keyAt(), walk.keyLength());
        protobufField(RecordFields.RECORD_VALUE, walk.bytes(), walk.valueAt(), walk.valueLength());
        header = walk.walkHeaders();
        for (int i = 0; i < walk.headerCount() && header.next(); i++) {
            protobufHeader(walk.bytes(), header);
        }
        if (createTimeDelta != 0) {
            varint(RecordFields.RECORD_CREATE_TIME_DELTA);
            varint(Varints.zigzag(createTimeDelta));
        }
    }

    private void protobufHeader(ByteBuffer source, HeaderWalk header) {
        varint(RecordFields.RECORD_HEADERS);
        varint(protobufHeaderSize(source, header));
        if (hasAsciiName(source, header)) {
            protobufField(RecordFields.HEADER_NAME, source, header.nameAt(), header.nameLength());
        } else {
            ByteBuffer name = validName(source, header);
            protobufField(RecordFields.HEADER_NAME, name, 0, name.remaining());
        }
        protobufField(RecordFields.HEADER_VALUE, source, header.valueAt(), header.valueLength());
    }

    private static int protobufHeaderSize(ByteBuffer source, HeaderWalk header) {
        int nameLength = hasAsciiName(source, header)
                ? header.nameLength()
                : validName(source, header).remaining();
        return protobufSize(nameLength) + protobufSize(header.valueLength());
    }

    private static boolean hasAsciiName(ByteBuffer source, HeaderWalk header) {
        int bits = 0;
        for (int i = 0; i < header.nameLength(); i++) {
            bits |= source.get(header.nameAt() + i);
        }
        return bits >= 0;
    }

    /** Protobuf's parsers refuse a whole message for a string that is no UTF-8; Kafka's clients put U+FFFD there. */
    private static ByteBuffer validName(ByteBuffer source, HeaderWalk header) {
        return StandardCharsets.UTF_8.encode(
                StandardCharsets.UTF_8.decode(source.slice(header.nameAt(), header.nameLength())));
    }

    private static int protobufSize(int length) {
        return length == RecordWalk.ABSENT ? 0 : 1 + Varints.size(length) + length;
    }

    private void protobufField(int tag, ByteBuffer source, int at, int length) {
        if (length != RecordWalk.ABSENT) {
            varint(tag);
            varint(length);
            put(source, at, length);
        }
    }

    private void put(ByteBuffer source, int at, int length) {
        ensure(length);
        source.get(at, bytes, size, length);
        size += length;
    }

    private void varint(long value) {
        ensure(Varints.size(value));
        size = Varints.write(bytes, size, value);
    }

    private void ensure(int more) {
        if (bytes.length - size < more) {
            // Some room behind a large value spares a copy for the few bytes that end its record.
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length + bytes.length / 2, size + more + 1024));
        }
    }
}

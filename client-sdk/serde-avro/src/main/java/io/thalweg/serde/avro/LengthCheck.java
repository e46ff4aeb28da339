package io.thalweg.serde.avro;

import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Walks over a value without keeping anything of it. Avro allocates what a length announces before it reads, so five
 * wrong bytes could take the heap of every consumer. It also rejects text whose bytes Avro would replace.
 */
final class LengthCheck {
    /** Items of a type such as {@code null} take no bytes. */
    private static final int MOST_EMPTY_ITEMS = 1 << 16;

    private final byte[] value;
    private final BinaryDecoder in;
    private long itemsLeft;

    private LengthCheck(byte[] value, int start) {
        this.value = value;
        in = DecoderFactory.get().binaryDecoder(value, start, value.length - start, null);
        itemsLeft = (long) value.length + MOST_EMPTY_ITEMS;
    }

    /**
     * Returns the number of bytes after the value.
     *
     * @throws AvroRuntimeException if the bytes from {@code start} on do not hold all that they announce
     */
    static int require(Schema writer, byte[] value, int start) {
        try {
            LengthCheck check = new LengthCheck(value, start);
            check.skip(writer);
            return check.in.inputStream().available();
        } catch (IOException e) {
            throw new AvroRuntimeException("the value is truncated, or is not a valid " + writer.getFullName(), e);
        }
    }

    private void skip(Schema type) throws IOException {
        switch (type.getType()) {
            case RECORD -> {
                for (Schema.Field field : type.getFields()) {
                    skip(field.schema());
                }
            }
            case UNION -> skip(type.getTypes().get(in.readIndex()));
            case ARRAY -> skipItems(type.getElementType(), false);
            case MAP -> skipItems(type.getValueType(), true);
            case STRING -> skipText();
            default -> GenericDatumReader.skip(type, in);
        }
    }

    private void skipText() throws IOException {
        long length = in.readLong();
        int left = in.inputStream().available();
        if (length < 0 || length > left) {
            throw new IOException("it declares a text of " + length + " bytes");
        }
        int start = value.length - left;
        in.skipFixed((int) length);
        for (int i = start; i < start + length; i++) {
            if (value[i] < 0) {
                Serdes.string().deserialize("", ByteBuffer.wrap(value, start, (int) length));
                return;
            }
        }
    }

    /** Item by item: Avro's own skipping believes the size of a block, and its reading the count. */
    private void skipItems(Schema type, boolean keyed) throws IOException {
        for (long count = in.readArrayStart(); count > 0; count = in.arrayNext()) {
            itemsLeft -= count;
            if (itemsLeft < 0) {
                throw new IOException("it declares " + count + " items");
            }
            for (long item = 0; item < count; item++) {
                if (keyed) {
                    skipText();
                }
                skip(type);
            }
        }
    }
}

package io.thalweg.stream.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.spec.InvalidKeySpecException;
import java.util.HexFormat;
import java.util.stream.Stream;

/** Wraps the older formats of private keys into PKCS#8 (RFC 5208), which is the only one that the JDK reads. */
final class Pkcs8 {
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int INTEGER = 0x02;
    private static final int EC_PARAMETERS = 0xa0;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] EC_ALGORITHM = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8() {}

    /** From an RSA key in PKCS#1. */
    static byte[] ofRsa(byte[] key) {
        return value(SEQUENCE, VERSION, value(SEQUENCE, RSA_ALGORITHM), value(OCTET_STRING, key));
    }

    /** From an EC key in SEC1, whose third field names the curve. */
    static byte[] ofEc(byte[] key) throws InvalidKeySpecException {
        try {
            ByteBuffer fields = ByteBuffer.wrap(content(ByteBuffer.wrap(key), SEQUENCE));
            content(fields, INTEGER);
            content(fields, OCTET_STRING);
            byte[] curve = content(fields, EC_PARAMETERS);
            return value(SEQUENCE, VERSION, value(SEQUENCE, EC_ALGORITHM, curve), value(OCTET_STRING, key));
        } catch (BufferUnderflowException e) {
            throw new InvalidKeySpecException("the key ends early", e);
        }
    }

    /** Reads one DER value. No key on a named curve has one of more than 255 bytes. */
    private static byte[] content(ByteBuffer from, int tag) throws InvalidKeySpecException {
        int found = Byte.toUnsignedInt(from.get());
        int length = Byte.toUnsignedInt(from.get());
        if (found != tag || length > LONG_LENGTH + 1) {
            throw new InvalidKeySpecException("no key on a named curve");
        }
        byte[] content = new byte[length < LONG_LENGTH ? length : Byte.toUnsignedInt(from.get())];
        from.get(content);
        return content;
    }

    private static byte[] value(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(tag);
        if (length >= LONG_LENGTH) {
            int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            value.write(LONG_LENGTH | bytes);
            for (int index = bytes - 1; index > 0; index--) {
                value.write(length >> (index * Byte.SIZE));
            }
        }
        value.write(length);
        Stream.of(parts).forEach(value::writeBytes);
        return value.toByteArray();
    }
}

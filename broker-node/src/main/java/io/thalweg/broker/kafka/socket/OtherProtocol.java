package io.thalweg.broker.kafka.socket;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What clients speak that have come to the wrong port, known by the four bytes where a frame has its length. */
enum OtherProtocol {
    HTTP("The client sent HTTP or gRPC. Use http.bind for HTTP and listener.client.bind for gRPC."),
    TLS("The client uses TLS, but this broker has no TLS configured. Set security.protocol=PLAINTEXT in the client,"
            + " or configure TLS.");

    private static final Set<String> HTTP_BEGINNINGS = Set.of("GET ", "HEAD", "POST", "PUT ", "OPTI", "DELE", "PRI ");
    private static final int TLS_HANDSHAKE = 0x1603;
    private static final String HTTP_ANSWER = """
            HTTP/1.1 400 Bad Request\r
            Content-Type: text/plain\r
            Connection: close\r
            \r
            This is the Kafka port of a Thalweg broker. It speaks no HTTP.
            """;

    private final String explanation;

    OtherProtocol(String explanation) {
        this.explanation = explanation;
    }

    static @Nullable OtherProtocol beginningWith(int word) {
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(word).array();
        if (HTTP_BEGINNINGS.contains(new String(bytes, StandardCharsets.ISO_8859_1))) {
            return HTTP;
        }
        return word >>> Short.SIZE == TLS_HANDSHAKE ? TLS : null;
    }

    /** For the broker's log. */
    String explanation() {
        return explanation;
    }

    /** What such a client can show to its user: a page, or the fatal alert protocol_version. */
    byte[] answer() {
        return this == HTTP ? HTTP_ANSWER.getBytes(StandardCharsets.US_ASCII) : new byte[] {0x15, 3, 3, 0, 2, 2, 70};
    }
}

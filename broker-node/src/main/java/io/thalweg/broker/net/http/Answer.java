package io.thalweg.broker.net.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnsafeByteOperations;
import io.thalweg.broker.rpc.rest.RestResponse;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * An answer of the HTTP port.
 *
 * @param code HTTP status
 * @param type media type
 * @param body is not changed by sending it
 * @param headers beside type and length
 */
public record Answer(int code, String type, ByteBuffer body, Map<String, String> headers) {
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    public static Answer text(int code, String body) {
        return of(code, TEXT, body);
    }

    public static Answer of(int code, String type, String body) {
        return new Answer(code, type, ByteBuffer.wrap(body.getBytes(UTF_8)), Map.of());
    }

    static Answer metrics(String page) {
        return of(200, PROMETHEUS, page);
    }

    RestResponse toResponse() {
        Map<String, String> all = with(Map.of("Content-Type", type)).headers();
        return new RestResponse(code, all, UnsafeByteOperations.unsafeWrap(body), () -> {});
    }

    /** The same with these headers too. */
    public Answer with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(more);
        return new Answer(code, type, body, all);
    }
}

package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import java.net.SocketAddress;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A complete HTTP request.
 *
 * @param target the path and the query, still percent-encoded
 * @param header returns the value of a header, or an empty string
 * @param tls null for plaintext
 * @param reserve reserves bytes for the response; false if the port has no memory left or the connection has closed
 */
public record RestRequest(
        String method,
        String target,
        UnaryOperator<String> header,
        ByteString body,
        SocketAddress from,
        @Nullable SSLSession tls,
        LongPredicate reserve) {}

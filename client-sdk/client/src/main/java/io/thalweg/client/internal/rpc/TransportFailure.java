package io.thalweg.client.internal.rpc;

import io.grpc.Status;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.ConnectionFault;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains the failures of an established connection, which gRPC and Netty distinguish only in their messages. */
final class TransportFailure {
    private static final int MAX_CAUSES = 20;

    /** "HTTP/", as Netty dumps the first bytes of a response that is not HTTP/2. */
    private static final String HTTP_1 = "485454502f";

    private TransportFailure() {}

    /** Returns a more specific error than {@code general} if the status allows it, and otherwise {@code general}. */
    static BrokerError explain(Status status, BrokerError general) {
        BrokerError ofProxy = ProxyRoute.rejection(status.getCause());
        if (ofProxy != null) {
            return ofProxy;
        }
        String text = textOf(status);
        if (mentions(text, "header size exceeded", "header list size", "http status code 431")) {
            return ConnectionFault.HEADERS_TOO_LARGE.error(
                    ErrorReason.INVALID_CONFIG,
                    "the token and client ID are too long for the server's limit on request headers ("
                            + general.message() + "); use a token with fewer claims, or a shorter client ID");
        }
        if (text.contains("first received frame was not settings")) {
            return wrongProtocol(general, text.contains(HTTP_1) ? "responds with HTTP/1" : "speaks another protocol");
        }
        if (text.contains("failed alpn negotiation")) {
            return wrongProtocol(general, "speaks TLS but not HTTP/2, like a Kafka or HTTP port");
        }
        if (text.contains("method not found: thalweg.v1.clusterservice/watchmetadata")) {
            return wrongProtocol(general, "speaks gRPC but does not serve clients, like a peer or Raft port");
        }
        if (text.matches("(?s).*http status code [234]\\d\\d.*")) {
            return wrongProtocol(
                    general, "is a web server or proxy (" + general.message().replace('\n', ' ') + ")");
        }
        boolean closed = mentions(
                text,
                "network closed",
                "closedchannel",
                "connection reset",
                "broken pipe",
                "http status code",
                "goaway");
        return closed && general.reason() != ErrorReason.UNREACHABLE
                ? ConnectionFault.CLOSED.error(
                        general.reason(), "the server accepted the connection, then ended it: " + general.message())
                : general;
    }

    private static BrokerError wrongProtocol(BrokerError general, String observed) {
        return ConnectionFault.WRONG_PROTOCOL.error(
                general.reason(), "this is not the client port of a broker (7400 by default): the server " + observed);
    }

    private static String textOf(Status status) {
        String causes = Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
        return (status.getDescription() + " " + causes).toLowerCase(Locale.ROOT);
    }

    private static boolean mentions(String text, String... words) {
        return Stream.of(words).anyMatch(text::contains);
    }
}

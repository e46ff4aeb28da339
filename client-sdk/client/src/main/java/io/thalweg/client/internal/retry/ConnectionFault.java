package io.thalweg.client.internal.retry;

import io.thalweg.client.api.ErrorReason;
import java.util.Locale;
import java.util.Map;

/** What failed after a TCP connection was established. It is reported in the detail {@code cause}. */
public enum ConnectionFault {
    /** The token and client ID exceed the server's limit for request headers. */
    HEADERS_TOO_LARGE(ErrorReason.INVALID_CONFIG),
    /** The server responded, but not as the client port of a broker does. */
    WRONG_PROTOCOL(ErrorReason.INVALID_CONFIG),
    /** The broker belongs to another cluster than the one that the client was connected to. */
    OTHER_CLUSTER(ErrorReason.UNREACHABLE),
    /** The server closed the connection. A broker that restarts does that, too. */
    CLOSED(ErrorReason.UNREACHABLE),
    /** The server did not respond in time. */
    SILENT(ErrorReason.UNREACHABLE);

    private final ErrorReason finalReason;

    ConnectionFault(ErrorReason finalReason) {
        this.finalReason = finalReason;
    }

    /** The reason to report when no broker could be used. */
    public ErrorReason finalReason() {
        return finalReason;
    }

    /** The error of one attempt, whose reason decides whether the attempt is repeated. */
    public BrokerError error(ErrorReason reason, String message) {
        return new BrokerError(reason, message, Map.of("cause", cause()));
    }

    /** Whether the error was made by {@link #error} of this fault. */
    public boolean caused(BrokerError error) {
        return cause().equals(error.details().get("cause"));
    }

    private String cause() {
        return name().toLowerCase(Locale.ROOT);
    }
}

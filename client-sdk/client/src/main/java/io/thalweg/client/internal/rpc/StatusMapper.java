package io.thalweg.client.internal.rpc;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.rpc.security.TlsFailure;
import java.util.Map;

/** What a status on the wire means. */
final class StatusMapper {
    private StatusMapper() {}

    /** The failure of a call or a stream. */
    static BrokerError toError(Throwable failure) {
        io.grpc.Status status = io.grpc.Status.fromThrowable(failure);
        if (status.getCause() instanceof ThalwegException own) {
            return BrokerError.from(own);
        }
        Status details = StatusProto.fromThrowable(failure);
        if (details != null && details.getDetailsCount() > 0) {
            return toError(details);
        }
        BrokerError tls = TlsFailure.in(status);
        if (tls != null && tls.reason() == ErrorReason.TLS_FAILED) {
            return tls;
        }
        return TransportFailure.explain(status, tls != null ? tls : BrokerError.of(reasonOf(status), explain(status)));
    }

    /** The failure of one request on a stream that lives on. */
    static BrokerError toError(Status status) {
        for (Any detail : status.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                try {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    return new BrokerError(reasonOf(info), status.getMessage(), info.getMetadataMap());
                } catch (InvalidProtocolBufferException e) {
                    return BrokerError.of(ErrorReason.UNKNOWN, status.getMessage() + " (unreadable details)");
                }
            }
        }
        return new BrokerError(reasonOf(io.grpc.Status.fromCodeValue(status.getCode())), status.getMessage(), Map.of());
    }

    /** An id of a hidden topic and one that the broker has not heard of yet look alike. The metadata tells which. */
    private static ErrorReason reasonOf(ErrorInfo info) {
        ErrorReason reason = reasonOf(info.getReason());
        return reason == ErrorReason.FORBIDDEN && info.containsMetadata("topicId")
                ? ErrorReason.TOPIC_NOT_FOUND
                : reason;
    }

    private static ErrorReason reasonOf(String name) {
        for (ErrorReason reason : ErrorReason.values()) {
            if (reason.name().equals(name)) {
                return reason;
            }
        }
        return ErrorReason.UNKNOWN;
    }

    /** For errors that do not come from a broker's code but from the transport. */
    private static ErrorReason reasonOf(io.grpc.Status status) {
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> ErrorReason.TIMED_OUT;
            case RESOURCE_EXHAUSTED -> isTooLarge(status) ? ErrorReason.RECORD_TOO_LARGE : ErrorReason.OVERLOADED;
            case UNAUTHENTICATED -> ErrorReason.UNAUTHENTICATED;
            case PERMISSION_DENIED -> ErrorReason.FORBIDDEN;
            case UNIMPLEMENTED ->
                isMissingMethod(status) ? ErrorReason.FEATURE_LEVEL_UNSUPPORTED : ErrorReason.INVALID_REQUEST;
            case INVALID_ARGUMENT, NOT_FOUND, OUT_OF_RANGE, FAILED_PRECONDITION -> ErrorReason.INVALID_REQUEST;
            case INTERNAL, UNKNOWN, DATA_LOSS -> ErrorReason.INTERNAL;
            default -> isRefused(status) ? ErrorReason.UNREACHABLE : ErrorReason.CONNECTION_LOST;
        };
    }

    /** gRPC has one code for a broker that lacks a method and for a web server's 404. */
    private static boolean isMissingMethod(io.grpc.Status status) {
        return String.valueOf(status.getDescription()).startsWith("Method ");
    }

    /** gRPC has one code for a server that is busy and for a message that it will never take. */
    private static boolean isTooLarge(io.grpc.Status status) {
        String description = status.getDescription();
        return description != null && description.contains("exceeds maximum size");
    }

    private static boolean isRefused(io.grpc.Status status) {
        Throwable cause = status.getCause();
        while (cause != null) {
            if (cause instanceof java.net.ConnectException || cause instanceof java.net.UnknownHostException) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    private static String explain(io.grpc.Status status) {
        if (reasonOf(status) == ErrorReason.FEATURE_LEVEL_UNSUPPORTED) {
            return "the broker does not support this request; upgrade it (" + status.getDescription() + ")";
        }
        Throwable cause = status.getCause();
        String description = status.getDescription() == null ? status.getCode().toString() : status.getDescription();
        return cause == null || cause.getMessage() == null
                ? description
                : description + " (" + cause.getMessage() + ")";
    }
}

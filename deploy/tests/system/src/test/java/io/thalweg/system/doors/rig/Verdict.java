package io.thalweg.system.doors.rig;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All that a caller learns from the status of a call, or of one request in a stream. */
public record Verdict(Status.Code code, String text, String reason, Map<String, String> details) {
    static final String DETAILS_HEADER = "grpc-status-details-bin";
    static final Verdict OK = new Verdict(Status.Code.OK, "", "", Map.of());

    static Verdict of(Status status, byte @Nullable [] details) {
        return details == null
                ? new Verdict(status.getCode(), Objects.toString(status.getDescription(), ""), "", Map.of())
                : parse(details);
    }

    static Verdict parse(byte[] encoded) {
        try {
            var status = com.google.rpc.Status.parseFrom(encoded);
            ErrorInfo info = status.getDetails(0).unpack(ErrorInfo.class);
            return new Verdict(
                    Status.fromCodeValue(status.getCode()).getCode(),
                    status.getMessage(),
                    info.getReason(),
                    new TreeMap<>(info.getMetadataMap()));
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean isOk() {
        return code == Status.Code.OK;
    }

    /** The code with the cause, if there is one: {@code UNAUTHENTICATED expired}. */
    public String summary() {
        return (code + " " + details.getOrDefault("cause", "")).strip();
    }
}

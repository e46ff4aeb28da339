package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.proto.v1.ErrorReason;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The statuses and error bodies of the API for records. Pure. */
final class RecordsResponses {
    static final int PARTIAL = 409;
    static final int NOT_MODIFIED = 304;
    static final int TRUNCATED = 410;
    static final int KEY_CONFLICT = 412;
    static final int UNKNOWN = 504;

    /** The room in a response for one record's position, or for one failed ack. */
    static final long RESULT_BYTES = 64;

    private static final String TYPE = "Content-Type";
    private static final String JSON = "application/json";
    static final Map<String, String> HEADERS = Map.of(TYPE, JSON);

    private RecordsResponses() {}

    static RestResponse ok(ByteString body) {
        return new RestResponse(200, HEADERS, body, () -> {});
    }

    /** A log shipper needs no positions, and logs the response or limits its size. */
    static RestResponse stored(int records) {
        return ok(ByteString.copyFromUtf8("{\"stored\":" + records + "}"));
    }

    /** Knative treats a response body that is not a CloudEvent as a failed delivery. */
    static RestResponse noContent() {
        return new RestResponse(204, Map.of(), ByteString.EMPTY, () -> {});
    }

    /** The reason stays on the HTTP port, because this port may face the internet. */
    static RestResponse readiness(boolean ready) {
        return ready
                ? ok(ByteString.copyFromUtf8("{\"ready\":true}"))
                : error(Failure.of(
                        ErrorReason.ERROR_REASON_BROKER_NOT_READY,
                        "Use another broker. /health/ready at this broker's http.bind has the reason."));
    }

    /** Senders of events drop a request after a 409, which would lose the events that were not stored. */
    static RestResponse eventsError(Failure failure) {
        return failure.reason() == ErrorReason.ERROR_REASON_PARTIALLY_STORED
                ? error(UNKNOWN, failure, Map.of())
                : error(failure);
    }

    /** Every status except 409 and 504 promises that nothing was stored, so an unlisted reason gets 504. */
    static int status(ErrorReason reason) {
        return switch (reason) {
            case ERROR_REASON_INVALID_REQUEST,
                    ERROR_REASON_INVALID_NAME,
                    ERROR_REASON_INVALID_CONFIG,
                    ERROR_REASON_CORRUPT_BATCH,
                    ERROR_REASON_PARTITION_OUT_OF_RANGE,
                    ERROR_REASON_WRONG_GROUP_TYPE,
                    ERROR_REASON_KEY_INDEX_UNUSABLE -> 400;
            case ERROR_REASON_UNAUTHENTICATED -> 401;
            case ERROR_REASON_FORBIDDEN, ERROR_REASON_INTERNAL_TOPIC -> 403;
            case ERROR_REASON_TOPIC_NOT_FOUND, ERROR_REASON_GROUP_NOT_FOUND -> 404;
            case ERROR_REASON_PARTIALLY_STORED, ERROR_REASON_LOCK_LOST -> PARTIAL;
            case ERROR_REASON_OFFSET_OUT_OF_RANGE -> TRUNCATED;
            case ERROR_REASON_KEY_CONFLICT -> KEY_CONFLICT;
            case ERROR_REASON_RECORD_TOO_LARGE -> 413;
            case ERROR_REASON_OVERLOADED -> 429;
            case ERROR_REASON_BROKER_NOT_READY,
                    ERROR_REASON_NOT_LEADER,
                    ERROR_REASON_LEASE_EXPIRED,
                    ERROR_REASON_NOT_ENOUGH_REPLICAS,
                    ERROR_REASON_NOT_ENOUGH_BROKERS,
                    ERROR_REASON_NOT_COORDINATOR,
                    ERROR_REASON_NO_METADATA_QUORUM,
                    ERROR_REASON_OFFSET_NOT_YET_AVAILABLE,
                    ERROR_REASON_KEY_INDEX_BUILDING,
                    ERROR_REASON_PARTITIONS_CHANGED,
                    ERROR_REASON_DISK_FULL,
                    ERROR_REASON_FEATURE_LEVEL_UNSUPPORTED -> 503;
            default -> UNKNOWN;
        };
    }

    static RestResponse wrongMethod(String allowed) {
        ByteString body =
                error(Failure.invalid("This route accepts " + allowed + ".")).body();
        return new RestResponse(RestException.WRONG_METHOD, Map.of(TYPE, JSON, "Allow", allowed), body, () -> {});
    }

    static RestResponse error(RestException error) {
        String message = String.valueOf(error.getMessage());
        return switch (error.code()) {
            case RestException.UNKNOWN_HOST -> error(Failure.of(ErrorReason.ERROR_REASON_FORBIDDEN, message));
            case RestException.TOO_LARGE -> error(Failure.of(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, message));
            case RestException.UNAVAILABLE -> error(Failure.of(ErrorReason.ERROR_REASON_OVERLOADED, message));
            default -> error(error.code(), Failure.invalid(message), Map.of());
        };
    }

    static RestResponse error(Failure failure) {
        return error(status(failure.reason()), withRemedy(failure), Map.of());
    }

    /** The service names only the sizes, and the port has a different limit of its own. */
    private static Failure withRemedy(Failure failure) {
        if (failure.reason() != ErrorReason.ERROR_REASON_RECORD_TOO_LARGE
                || !failure.details().containsKey("limit")) {
            return failure;
        }
        String remedy = "; send fewer or smaller records, or raise the topic's max.message.bytes";
        return new Failure(failure.reason(), failure.message() + remedy, failure.details());
    }

    static RestResponse error(int status, Failure failure, Map<String, Object> furtherFields) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("reason", StatusMapper.name(failure.reason()));
        body.put("message", failure.message());
        if (!failure.details().isEmpty()) {
            body.put("metadata", new TreeMap<>(failure.details()));
        }
        body.putAll(new TreeMap<>(furtherFields));
        var headers = status == 429 || status == 503 ? Map.of(TYPE, JSON, "Retry-After", "1") : HEADERS;
        return new RestResponse(status, headers, RestJson.write(body), () -> {}, failure);
    }
}

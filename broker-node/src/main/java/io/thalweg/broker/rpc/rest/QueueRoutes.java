package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.local.LocalCalls;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.AcknowledgeRequest;
import io.thalweg.proto.v1.AcknowledgeResponse;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.RecordAck;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Translates a worker's requests to and from {@code QueueService}. Invalid input throws. Pure. */
final class QueueRoutes {
    /** Below the idle timeout of common load balancers. */
    private static final int MAX_WAIT_MILLIS = 20_000;

    private static final int MAX_RECORDS = 10_000;
    private static final int MAX_BYTES = 2 << 20;

    /** Further failures have only a reason, which bounds the response. */
    private static final int MAX_MESSAGES = 20;

    private QueueRoutes() {}

    static ReceiveRequest receive(String queue, ByteString body) {
        RestJson json =
                RestJson.parse(body, "topics", "maxRecords", "waitMillis", "lockMillis", "maxBytes", "requireGroup");
        int maxBytes = json.number("maxBytes", MAX_BYTES);
        return ReceiveRequest.newBuilder()
                .setGroup(queue)
                .addAllTopics(json.texts("topics"))
                .setMaxRecords(json.number("maxRecords", MAX_RECORDS))
                .setWaitMillis(json.number("waitMillis", MAX_WAIT_MILLIS))
                .setLockMillis(json.number("lockMillis", ShareSettings.MAX_LOCK_MILLIS))
                .setMaxBytes(maxBytes == 0 ? MAX_BYTES : maxBytes)
                .setRequireGroup(json.flag("requireGroup"))
                .build();
    }

    static AcknowledgeRequest acknowledge(String queue, ByteString body) {
        AcknowledgeRequest.Builder request = AcknowledgeRequest.newBuilder().setGroup(queue);
        for (RestJson json :
                RestJson.parse(body, "acks").objects("acks", "receipt", "outcome", "delayMillis", "message")) {
            RecordAck.Builder ack = RecordAck.newBuilder()
                    .setReceipt(json.decoded("receipt", Base64.getUrlDecoder(), "the receipt of a received record"))
                    .setOutcome(outcome(json))
                    .setMessage(json.has("message") ? json.text("message") : "");
            if (json.has("delayMillis")) {
                ack.setDelayMillis(json.number("delayMillis", ShareSettings.MAX_LOCK_MILLIS));
            }
            request.addAcks(ack);
        }
        return request.build();
    }

    private static AckOutcome outcome(RestJson ack) {
        return switch (ack.literal("outcome")) {
            case "accept" -> AckOutcome.ACCEPT;
            case "release" -> AckOutcome.RELEASE;
            case "reject" -> AckOutcome.REJECT;
            case "renew" -> AckOutcome.RENEW;
            case "unlock" -> AckOutcome.UNLOCK;
            default -> throw ack.invalid("outcome", "accept, release, reject, renew or unlock");
        };
    }

    /** The status is 504 if any outcome is unknown, the common status if all acks have one, and otherwise 409. */
    static RestResponse results(AcknowledgeResponse response) {
        List<Map<String, Object>> failures = new ArrayList<>();
        NavigableMap<Integer, Failure> byStatus = new TreeMap<>();
        for (int i = 0; i < response.getResultsCount(); i++) {
            if (response.getResults(i).hasError()) {
                Failure failure = LocalCalls.failure(response.getResults(i).getError());
                byStatus.putIfAbsent(RecordsResponses.status(failure.reason()), failure);
                Map<String, Object> entry =
                        new TreeMap<>(Map.of("index", i, "reason", StatusMapper.name(failure.reason())));
                if (failures.size() < MAX_MESSAGES) {
                    entry.put("message", failure.message());
                }
                failures.add(entry);
            }
        }
        int acknowledged = response.getResultsCount() - failures.size();
        if (failures.isEmpty()) {
            return RecordsResponses.ok(ByteString.copyFromUtf8("{\"acknowledged\":" + acknowledged + "}"));
        }
        var worst = byStatus.lastEntry();
        boolean decides = worst.getKey() == RecordsResponses.UNKNOWN || (acknowledged == 0 && byStatus.size() == 1);
        return RecordsResponses.error(
                decides ? worst.getKey() : RecordsResponses.PARTIAL,
                worst.getValue(),
                Map.of("acknowledged", acknowledged, "failures", failures));
    }
}

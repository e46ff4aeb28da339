package io.thalweg.client.fake;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyAppendResponse;
import io.thalweg.proto.v1.KeyRecord;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.LatestResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records conditional appends, and responds as the test says. Reads are unimplemented by default. */
public final class FakeKeyService extends KeyServiceGrpc.KeyServiceImplBase {
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<KeyAppendRequest.Producer> attempts = new CopyOnWriteArrayList<>();
    private final List<Integer> reads = new CopyOnWriteArrayList<>();
    private volatile int keysPerRead;

    /** Answers this many keys of each {@code Latest}. A key's value is the key, and the key "absent" has none. */
    public void answerReads(int keys) {
        keysPerRead = keys;
    }

    /** Returns the number of keys in each {@code Latest}. */
    public List<Integer> reads() {
        return List.copyOf(reads);
    }

    /** The next attempts fail with these reasons. {@code SILENCE} sends no response, and {@code FENCED} a conflict. */
    public void failNext(String... reasons) {
        failures.addAll(List.of(reasons));
    }

    /** Returns each attempt as {@code ID/SEQUENCE}, with the ids numbered from 0 in order of their first use. */
    public List<String> attempts() {
        List<Long> ids = attempts.stream()
                .map(KeyAppendRequest.Producer::getId)
                .distinct()
                .toList();
        return attempts.stream()
                .map(attempt -> ids.indexOf(attempt.getId()) + "/" + attempt.getSequence())
                .toList();
    }

    /** Returns for each attempt whether it has said that no earlier one is in doubt. */
    public List<Boolean> soleAttempts() {
        return attempts.stream().map(KeyAppendRequest.Producer::getSoleAttempt).toList();
    }

    @Override
    public void latest(LatestRequest request, StreamObserver<LatestResponse> out) {
        if (keysPerRead == 0) {
            super.latest(request, out);
            return;
        }
        reads.add(1 + request.getMoreKeysCount());
        var response = LatestResponse.newBuilder();
        recordOf(request.getKey()).ifPresent(response::setRecord);
        request.getMoreKeysList().stream().limit(keysPerRead - 1L).forEach(key -> {
            var result = response.addMoreResultsBuilder();
            recordOf(key).ifPresent(result::setRecord);
        });
        out.onNext(response.build());
        out.onCompleted();
    }

    private static Optional<KeyRecord> recordOf(ByteString key) {
        return key.toStringUtf8().equals("absent")
                ? Optional.empty()
                : Optional.of(KeyRecord.newBuilder().setValue(key).build());
    }

    @Override
    public void append(KeyAppendRequest request, StreamObserver<KeyAppendResponse> out) {
        String failure = failures.poll();
        attempts.add(request.getProducer());
        if (failure == null) {
            out.onNext(KeyAppendResponse.getDefaultInstance());
            out.onCompleted();
        } else if (failure.equals("CONNECTION_LOST")) {
            out.onError(Status.UNAVAILABLE.asException());
        } else if (failure.equals("FENCED")) {
            out.onError(FakeBroker.toFailure(
                    new Refused(ErrorReason.ERROR_REASON_KEY_CONFLICT, failure, Map.of("fenced", "true"))));
        } else if (!failure.equals("SILENCE")) {
            out.onError(FakeBroker.toFailure(new Refused(ErrorReason.valueOf("ERROR_REASON_" + failure), failure)));
        }
    }
}

package io.thalweg.broker.rpc.keys;

import com.google.protobuf.ByteString;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Adds the results of a request's {@code more_keys} to the response for its first key. Each key has an ordinary lookup.
 * They run in small waves, so that little is read in vain when a limit or a failure ends the response. One thread at a
 * time works; never blocks.
 */
final class MoreKeys {
    static final int MAX_RESPONSE_BYTES = 256 << 10;

    private static final int WAVE_KEYS = 16;

    private final LatestRequest template;
    private final LatestResponse.Builder response;
    private final Function<KeyCall, CompletableFuture<PeerKeyResponse>> lookUp;
    private final BooleanSupplier mayContinue;
    private int bytes;

    /** @param mayContinue is asked before each wave */
    MoreKeys(
            LatestRequest request,
            LatestResponse first,
            Function<KeyCall, CompletableFuture<PeerKeyResponse>> lookUp,
            BooleanSupplier mayContinue) {
        this.template = request.toBuilder()
                .clearMoreKeys()
                .setTopicId(first.getTopicId())
                .build();
        this.response = first.toBuilder();
        this.lookUp = lookUp;
        this.mayContinue = mayContinue;
        this.bytes = first.getSerializedSize();
    }

    CompletableFuture<LatestResponse> read(List<ByteString> keys) {
        if (keys.isEmpty() || bytes >= MAX_RESPONSE_BYTES || !mayContinue.getAsBoolean()) {
            return CompletableFuture.completedFuture(response.build());
        }
        List<CompletableFuture<PeerKeyResponse>> wave =
                keys.stream().limit(WAVE_KEYS).map(this::start).toList();
        return CompletableFuture.allOf(wave.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    for (CompletableFuture<PeerKeyResponse> found : wave) {
                        if (!add(found.join())) {
                            return CompletableFuture.completedFuture(response.build());
                        }
                    }
                    return read(keys.subList(wave.size(), keys.size()));
                });
    }

    /** A failure yields an empty response. So does a large record, which is not held until its wave ends. */
    private CompletableFuture<PeerKeyResponse> start(ByteString key) {
        return lookUp.apply(KeyCall.of(template.toBuilder().setKey(key).build()))
                .handle((found, problem) -> problem == null && found.getSerializedSize() <= MAX_RESPONSE_BYTES
                        ? found
                        : PeerKeyResponse.getDefaultInstance());
    }

    private boolean add(PeerKeyResponse found) {
        LatestResponse latest = found.getLatest();
        bytes += found.getSerializedSize();
        if (!found.hasLatest()
                || latest.getReaderApplied() != response.getReaderApplied()
                || bytes > MAX_RESPONSE_BYTES) {
            return false;
        }
        var result = LatestResponse.Result.newBuilder().setPartition(latest.getPartition());
        response.addMoreResults(latest.hasRecord() ? result.setRecord(latest.getRecord()) : result);
        return true;
    }
}

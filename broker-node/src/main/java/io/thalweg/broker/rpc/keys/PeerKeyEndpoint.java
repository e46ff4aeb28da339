package io.thalweg.broker.rpc.keys;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.exchange.CallReceiver;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import io.thalweg.proto.v1.PeerKeyServiceGrpc;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Passes the forwarded calls of other brokers to this broker's partitions. Thread-safe, never blocks. */
public final class PeerKeyEndpoint extends PeerKeyServiceGrpc.PeerKeyServiceImplBase {
    /** When this much has been sent to a peer since its stream was last drained, large responses are dropped. */
    private static final long MAX_UNSENT_BYTES = 32 << 20;

    private static final int SMALL_RESPONSE_BYTES = 4 << 10;

    private final UUID clusterId;
    private final LocalKeys local;

    public PeerKeyEndpoint(UUID clusterId, LocalKeys local) {
        this.clusterId = clusterId;
        this.local = local;
    }

    @Override
    public StreamObserver<PeerKeyRequest> exchangeKeys(StreamObserver<PeerKeyResponse> peer) {
        var stream = (ServerCallStreamObserver<PeerKeyResponse>) peer;
        var unsentBytes = new AtomicLong();
        return new CallReceiver<>(clusterId, peer, PeerKeyRequest::getClusterId, (request, responses) -> {
            long call = request.getCall();
            local.handle(request).thenAccept(response -> {
                int bytes = response.getSerializedSize();
                boolean drained = stream.isReady();
                long unsent = unsentBytes.updateAndGet(before -> drained ? bytes : before + bytes);
                PeerKeyResponse sent = bytes > SMALL_RESPONSE_BYTES && unsent > MAX_UNSENT_BYTES
                        ? KeyMessages.problem(KeyFailures.overloaded("The leader has too many responses to send"))
                        : response;
                responses.send(sent.toBuilder().setCall(call).build());
            });
        });
    }
}

package io.thalweg.broker.net;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.ProbeLinkRequest;
import io.thalweg.proto.v1.ProbeLinkResponse;
import java.util.concurrent.CompletableFuture;

/**
 * {@code ProbeLink} as a direct stream, with one response for each request. One thread probes, and a network thread
 * completes the probes.
 */
final class ProbeStream extends ClientCall.Listener<ProbeLinkResponse> {
    static final MethodDescriptor<ProbeLinkRequest, ProbeLinkResponse> METHOD =
            MetadataServiceGrpc.getProbeLinkMethod().toBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .build();

    /** Bounds the responses that wait for a peer that never reads. They are empty, so flow control ignores them. */
    private static final int MAX_PROBES = 10_000;

    private final ManagedChannel channel;
    private final ClientCall<ProbeLinkRequest, ProbeLinkResponse> call;
    private volatile CompletableFuture<Boolean> response = new CompletableFuture<>();
    private volatile boolean closed;
    private long sentMillis;

    private ProbeStream(ManagedChannel channel) {
        this.channel = channel;
        this.call = channel.newCall(METHOD, CallOptions.DEFAULT);
    }

    /** Opens a stream that owns the channel. It becomes ready when the peer has responded to a first probe. */
    static ProbeStream open(ManagedChannel channel, long nowMillis) {
        ProbeStream stream = new ProbeStream(channel);
        stream.call.start(stream, new Metadata());
        stream.call.request(1);
        stream.probe(nowMillis);
        return stream;
    }

    /** Completes with true on a response, and with false if the stream ends first. */
    CompletableFuture<Boolean> probe(long nowMillis) {
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        response = next;
        sentMillis = nowMillis;
        if (closed) {
            next.complete(false);
        } else {
            call.sendMessage(ProbeLinkRequest.getDefaultInstance());
        }
        return next;
    }

    boolean isReady() {
        return response.isDone() && !closed;
    }

    boolean isClosed() {
        return closed;
    }

    void closeIfWaitingSince(long millis) {
        if (!response.isDone() && sentMillis <= millis) {
            close();
        }
    }

    void close() {
        closed = true;
        channel.shutdownNow();
        response.complete(false);
    }

    @Override
    public void onMessage(ProbeLinkResponse message) {
        call.request(1);
        response.complete(true);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        close();
    }

    /** The other end of the streams. */
    static BindableService responder() {
        return () -> ServerServiceDefinition.builder(MetadataServiceGrpc.SERVICE_NAME)
                .addMethod(METHOD, (accepted, headers) -> respond(accepted))
                .build();
    }

    private static ServerCall.Listener<ProbeLinkRequest> respond(ServerCall<?, ProbeLinkResponse> accepted) {
        accepted.request(1);
        return new ServerCall.Listener<>() {
            private int probes;

            @Override
            public void onMessage(ProbeLinkRequest request) {
                accepted.sendMessage(ProbeLinkResponse.getDefaultInstance());
                if (++probes < MAX_PROBES) {
                    accepted.request(1);
                } else {
                    onHalfClose();
                }
            }

            @Override
            public void onHalfClose() {
                accepted.close(Status.OK, new Metadata());
            }
        };
    }
}

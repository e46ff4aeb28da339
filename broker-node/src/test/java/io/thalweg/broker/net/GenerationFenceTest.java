package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.membership.VoterRefusal;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Generation;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.ProposeRequest;
import io.thalweg.proto.v1.ProposeResponse;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A null fence stands for a broker of release 0.4.0. */
final class GenerationFenceTest {
    private final RecordingFence original = new RecordingFence(Generation.FIRST);
    private final RecordingFence recovered = new RecordingFence(Generation.of(1, 1));
    private final AtomicInteger served = new AtomicInteger();
    private volatile boolean rejecting;

    @Test
    void shouldKeepProposalsWithinAGeneration() throws Exception {
        assertThat(propose(recovered, original)).isEqualTo("UNSPECIFIED");
        assertThat(original.events).containsExactly("foreign caller");
        assertThat(propose(original, recovered)).isEqualTo("UNSPECIFIED");
        assertThat(original.events).endsWith("response 1");
        assertThat(propose(null, recovered)).isEqualTo("UNSPECIFIED");
        assertThat(propose(new RecordingFence(Generation.of(1, 3)), recovered)).isEqualTo("UNSPECIFIED");

        assertThat(served).hasValue(0);
        assertThat(recovered.events).containsOnly("response 0", "foreign caller");
        assertThat(propose(recovered, recovered)).isEqualTo("OK");
    }

    @Test
    void shouldTrustAnEarlierReleaseOnlyBeforeARecovery() throws Exception {
        assertThat(propose(null, original)).isEqualTo("OK");
        assertThat(propose(original, null)).isEqualTo("OK");
        assertThat(propose(recovered, null)).isEqualTo("UNSPECIFIED");
        rejecting = true;
        assertThat(propose(original, null)).isEqualTo("BROKER_REMOVED");
        assertThat(propose(recovered, null)).isEqualTo("UNSPECIFIED");
    }

    private String propose(@Nullable RecordingFence caller, @Nullable RecordingFence receiver) throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerInterceptors.intercept(
                        new Leader(), receiver == null ? List.of() : List.of(receiver.fence)))
                .build()
                .start();
        try (var channels = new VoterChannels(
                at -> NettyChannelBuilder.forAddress(at.host(), at.port())
                        .usePlaintext()
                        .intercept(caller == null ? List.of() : List.of(caller.fence)),
                Runnable::run)) {
            return channels.propose(
                            new Endpoint("127.0.0.1", server.getPort()), ProposeRequest.getDefaultInstance(), 60_000)
                    .handle((response, failure) -> failure instanceof VoterRefusal refusal
                            ? refusal.reason().name().replace("ERROR_REASON_", "")
                            : "OK")
                    .get();
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }

    private final class Leader extends MetadataServiceGrpc.MetadataServiceImplBase {
        @Override
        public void propose(ProposeRequest request, StreamObserver<ProposeResponse> response) {
            served.incrementAndGet();
            if (rejecting) {
                response.onError(StatusProto.toStatusRuntimeException(Status.newBuilder()
                        .setCode(Code.FAILED_PRECONDITION_VALUE)
                        .addDetails(Any.pack(ErrorInfo.newBuilder()
                                .setReason("BROKER_REMOVED")
                                .build()))
                        .build()));
            } else {
                response.onNext(ProposeResponse.getDefaultInstance());
                response.onCompleted();
            }
        }
    }
}

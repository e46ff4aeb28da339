package io.thalweg.client.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.thalweg.client.ThalwegClient;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.BrokerState;
import io.thalweg.proto.v1.ClusterServiceGrpc;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DeleteTopicResponse;
import io.thalweg.proto.v1.MetadataRequest;
import io.thalweg.proto.v1.MetadataUpdate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class AttemptHeaderSentTest extends AdminServiceGrpc.AdminServiceImplBase implements ServerInterceptor {

    private final List<String> attempts = new CopyOnWriteArrayList<>();

    @Test
    void shouldKeepTheIdAndRaiseTheNumberInARetry() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerInterceptors.intercept(this, this))
                .addService(ServerServiceDefinition.builder(ClusterServiceGrpc.SERVICE_NAME)
                        .addMethod(ClusterServiceGrpc.getWatchMetadataMethod(), (call, headers) -> watch(call))
                        .build())
                .build()
                .start();
        try (ThalwegClient client = ThalwegClient.connect("127.0.0.1:" + server.getPort())) {
            client.admin().deleteTopic("a").join();
            client.admin().deleteTopic("a").join();
        } finally {
            server.shutdownNow();
        }

        assertThat(attempts).hasSize(3);
        assertThat(attempts.get(0)).matches("[0-9a-f-]{36}/1");
        assertThat(attempts.get(1)).isEqualTo(attempts.get(0).replace("/1", "/2"));
        assertThat(attempts.get(2)).endsWith("/1").isNotEqualTo(attempts.get(0));
    }

    private static ServerCall.Listener<MetadataRequest> watch(ServerCall<MetadataRequest, MetadataUpdate> call) {
        var self =
                (InetSocketAddress) Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        var update = MetadataUpdate.newBuilder().setClusterId("fake").setMetadataIndex(1);
        update.addBrokersBuilder()
                .setBrokerId(1)
                .setHost("127.0.0.1")
                .setPort(self.getPort())
                .setState(BrokerState.BROKER_STATE_ACTIVE);
        call.sendHeaders(new Metadata());
        call.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(MetadataRequest request) {
                call.sendMessage(update.build());
            }
        };
    }

    @Override
    public void deleteTopic(DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> client) {
        if (attempts.size() == 1) {
            client.onError(Status.UNAVAILABLE.asException());
        } else {
            client.onNext(DeleteTopicResponse.getDefaultInstance());
            client.onCompleted();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        attempts.add(String.valueOf(headers.get(Metadata.Key.of("thalweg-attempt", Metadata.ASCII_STRING_MARSHALLER))));
        return next.startCall(call, headers);
    }
}

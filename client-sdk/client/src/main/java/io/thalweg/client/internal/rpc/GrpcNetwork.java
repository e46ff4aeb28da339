package io.thalweg.client.internal.rpc;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.rpc.security.ChannelSecurity;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.ClientSettings;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.port.AccessCalls;
import io.thalweg.client.internal.runtime.port.AdminCalls;
import io.thalweg.client.internal.runtime.port.CopyCalls;
import io.thalweg.client.internal.runtime.port.FetchStream;
import io.thalweg.client.internal.runtime.port.GroupCalls;
import io.thalweg.client.internal.runtime.port.JoinRequest;
import io.thalweg.client.internal.runtime.port.KeyCalls;
import io.thalweg.client.internal.runtime.port.MemberStream;
import io.thalweg.client.internal.runtime.port.MetadataStream;
import io.thalweg.client.internal.runtime.port.Network;
import io.thalweg.client.internal.runtime.port.ProduceCommand;
import io.thalweg.client.internal.runtime.port.ProduceStream;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import io.thalweg.client.internal.runtime.port.QueueCalls;
import io.thalweg.client.internal.runtime.port.ReadCalls;
import io.thalweg.client.internal.runtime.port.TransactionCalls;
import io.thalweg.proto.v1.ClusterServiceGrpc;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.InitProducerRequest;
import io.thalweg.proto.v1.InitProducerResponse;
import io.thalweg.proto.v1.MetadataRequest;
import io.thalweg.proto.v1.MetadataUpdate;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The network on gRPC. */
public final class GrpcNetwork implements Network {
    /** A stream takes more until this many bytes are queued; gRPC's default of 32 KiB is one small batch. */
    private static final int READY_BELOW_BYTES = 1 << 20;
    /** Longest time for one attempt of a small question. */
    private static final long QUESTION_MILLIS = 5_000;

    private final Channels channels;
    private final String clientId;
    private final long questionMillis;
    private final long requestMillis;
    private final AdminCalls admin;
    private final GroupCalls groups;

    /** @param random fit for secrets */
    public GrpcNetwork(
            ClientSettings settings,
            @Nullable Tls tls,
            @Nullable Credentials credentials,
            Clocks clocks,
            Supplier<RandomGenerator> random) {
        Undeployment.prepare();
        try {
            this.channels = new Channels(
                    settings.clientId(),
                    new ChannelSecurity(tls, credentials, clocks, random, StatusMapper::toError),
                    settings.useProxy());
        } finally {
            Undeployment.clearThreadLocals();
        }
        this.clientId = settings.clientId();
        this.requestMillis = Clocks.millisOf(settings.requestTimeout());
        this.questionMillis = Math.min(requestMillis, QUESTION_MILLIS);
        this.admin = new GrpcAdminCalls(channels, requestMillis);
        this.groups = new GrpcGroupCalls(channels, questionMillis);
    }

    @Override
    public MetadataStream watch(BrokerAddress broker, MetadataStream.Listener listener) {
        OutStream<MetadataRequest, MetadataUpdate> stream = new OutStream<>(
                update -> listener.onUpdate(ClusterMapping.toUpdate(update)),
                () -> {},
                error -> listener.onClosed(explain(broker, error)));
        ClusterServiceGrpc.newStub(channels.to(broker)).watchMetadata(stream);
        WatchRequests requests = new WatchRequests();
        return new MetadataStream() {
            @Override
            public void watch(Collection<String> topics, long atLeastIndex) {
                stream.send(requests.next(topics, atLeastIndex));
            }

            @Override
            public void keepAlive() {
                stream.send(MetadataRequest.newBuilder().setKeepalive(true).build());
            }

            @Override
            public void close() {
                stream.close();
            }
        };
    }

    @Override
    public ProduceStream produce(BrokerAddress broker, ProduceStream.Listener listener) {
        OutStream<ProduceRequest, ProduceResponse> stream = new OutStream<>(
                answer -> listener.onAnswer(ProduceMapping.toAnswer(answer)), listener::onReady, listener::onClosed);
        ProduceServiceGrpc.newStub(channels.forStreams(broker))
                .withOnReadyThreshold(READY_BELOW_BYTES)
                .produceStream(stream);
        return new ProduceStream() {
            @Override
            public boolean isReady() {
                return stream.isReady();
            }

            @Override
            public void send(ProduceCommand command) {
                stream.send(ProduceMapping.toRequest(command));
            }

            @Override
            public void close() {
                stream.close();
            }
        };
    }

    @Override
    public FetchStream fetch(BrokerAddress broker, FetchStream.Listener listener) {
        return GrpcFetchStream.open(channels.forFetches(broker), listener);
    }

    @Override
    public MemberStream join(BrokerAddress coordinator, JoinRequest request, MemberStream.Listener listener) {
        return GrpcMemberStream.open(GroupServiceGrpc.newStub(channels.to(coordinator)), clientId, request, listener);
    }

    @Override
    public CompletableFuture<ProducerIdentity> initProducer(BrokerAddress broker) {
        ProduceServiceGrpc.ProduceServiceStub stub = ProduceServiceGrpc.newStub(channels.to(broker))
                .withDeadlineAfter(questionMillis, TimeUnit.MILLISECONDS);
        return UnaryCall.<InitProducerResponse, ProducerIdentity>start(
                answer -> stub.initProducer(InitProducerRequest.getDefaultInstance(), answer),
                identity -> new ProducerIdentity(identity.getProducerId(), identity.getProducerEpoch()));
    }

    Channels channels() {
        return channels;
    }

    @Override
    public ReadCalls reads() {
        return new GrpcReadCalls(channels, questionMillis);
    }

    @Override
    public KeyCalls keys() {
        return new GrpcKeyCalls(channels, requestMillis, null);
    }

    @Override
    public GroupCalls groups() {
        return groups;
    }

    @Override
    public TransactionCalls transactions() {
        return new GrpcTransactionCalls(channels, questionMillis);
    }

    @Override
    public QueueCalls queues() {
        return new GrpcQueueCalls(channels);
    }

    @Override
    public AdminCalls admin() {
        return admin;
    }

    @Override
    public AccessCalls access() {
        return new GrpcAccessCalls(channels, requestMillis);
    }

    @Override
    public CopyCalls copies() {
        return new GrpcCopyCalls(channels, requestMillis);
    }

    @Override
    public boolean isConnected(BrokerAddress broker) {
        return channels.isConnected(broker);
    }

    @Override
    public BrokerError explain(BrokerAddress broker, BrokerError error) {
        return channels.explain(broker, error);
    }

    @Override
    public void connectNow(BrokerAddress broker) {
        channels.connectNow(broker);
    }

    @Override
    public void close() {
        channels.close();
    }

    /** Waits until the threads of the network have ended, which follows {@link #close}. */
    public void awaitTermination() throws InterruptedException {
        channels.awaitTermination();
    }

    /** Returns the schema registry, with the retries of this client. */
    public SchemaAdmin schemas(ClientCore core) {
        return new GrpcSchemaAdmin(core, channels, false);
    }
}

package io.thalweg.broker.rpc.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.queue.leader.CurrentImages;
import io.thalweg.broker.rpc.queue.leader.LocalAppends;
import io.thalweg.broker.rpc.queue.leader.LocalLeader;
import io.thalweg.broker.rpc.queue.leader.PartitionLeaders;
import io.thalweg.broker.rpc.queue.leader.PeerQueueEndpoint;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.share.AcquireRequest;
import io.thalweg.broker.runtime.share.ShareAccess;
import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.HandOffProposal;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProduceResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;

/**
 * Broker 1, which clients call, and broker 2, joined by an in-process channel. Even partitions are led by broker 1, and
 * odd ones by broker 2. Both use the same scripted partitions, but each serves only those that it leads.
 */
final class TwoBrokers implements AutoCloseable {
    static final GroupId GROUP = new GroupId("mail");
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final UUID CLUSTER = new UUID(1, 1);

    final DirectMetadata metadata = new DirectMetadata(CLUSTER);
    final ImageView view = new ImageView(metadata.image());
    final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    final ScriptedShares shares = new ScriptedShares();
    final CurrentImages images = new CurrentImages(view, () -> CompletableFuture.completedFuture(view.image()));
    final BlockingQueue<Append> appends = new LinkedBlockingQueue<>();
    final AtomicInteger dials = new AtomicInteger();
    final PartitionLeaders leaders;
    final BrokerIdentity second;

    private final String address = InProcessServerBuilder.generateName();
    private final Server server;

    /** An append that has reached a broker, and waits for its outcome. */
    record Append(int broker, AppendRequest request, CompletableFuture<ProduceResponse> outcome) {
        void succeed() {
            outcome.complete(ProduceResponse.newBuilder().setBaseOffset(7).build());
        }

        void fail(ErrorReason reason) {
            outcome.completeExceptionally(new RejectedException(Failure.of(reason, "scripted")));
        }
    }

    TwoBrokers() {
        LocalLeader own = leader(1);
        leaders = new PartitionLeaders(new BrokerId(1), view, () -> own, endpoint -> dial(), System::nanoTime);
        metadata.connect(1, view::publish);
        view.subscribe((image, changes) -> leaders.onImage(image));
        register(1);
        second = register(2);
        try {
            server = InProcessServerBuilder.forName(address)
                    .directExecutor()
                    .addService(new PeerQueueEndpoint(CLUSTER, leader(2)))
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private LocalLeader leader(int broker) {
        LocalAppends local = request -> {
            Append append = new Append(broker, request, new CompletableFuture<>());
            appends.add(append);
            return append.outcome();
        };
        return new LocalLeader(view, ledBy(new BrokerId(broker)), local, thread);
    }

    private ShareAccess ledBy(BrokerId broker) {
        InvocationHandler calls = (proxy, method, arguments) -> {
            ShareKey key = arguments[0] instanceof AcquireRequest request ? request.key() : (ShareKey) arguments[0];
            Partition partition = view.image().partition(key.partition());
            if (partition != null && !partition.ledBy(broker) && method.getReturnType() == CompletableFuture.class) {
                return CompletableFuture.failedFuture(new ShareException(ShareError.NOT_LEADER, "misrouted"));
            }
            return method.invoke(shares, arguments);
        };
        return (ShareAccess)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ShareAccess.class}, calls);
    }

    private ManagedChannel dial() {
        dials.incrementAndGet();
        return InProcessChannelBuilder.forName(address).directExecutor().build();
    }

    private BrokerIdentity register(int id) {
        var registration = new BrokerRegistration(
                new BrokerId(id),
                new UUID(4, id),
                new UUID(3, id),
                new TreeMap<>(Map.of("peer", new Endpoint("127.0.0.1", id))),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED);
        var reply = (CommandReply.Accepted) metadata.apply(new Command.RegisterBroker(registration));
        BrokerIdentity identity = new BrokerIdentity(new BrokerId(id), reply.brokerEpoch());
        metadata.apply(new Command.ActivateBroker(identity));
        return identity;
    }

    Topic topic(String name, int partitions) {
        return topic(name, partitions, Map.of());
    }

    Topic topic(String name, int partitions, Map<String, String> settings) {
        List<List<BrokerId>> replicas = IntStream.range(0, partitions)
                .mapToObj(index -> List.of(new BrokerId(1 + index % 2), new BrokerId(2 - index % 2)))
                .toList();
        Map<String, String> all = new HashMap<>(settings);
        all.put("min.insync.replicas", "1");
        metadata.apply(new Command.CreateTopic(new TopicId(new UUID(2, name.hashCode())), name, false, all, replicas));
        return Objects.requireNonNull(view.image().topic(name));
    }

    QueueRouter.Parts parts() {
        RequestListener silent = (RequestListener) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RequestListener.class},
                (proxy, method, arguments) -> null);
        return new QueueRouter.Parts(view, leaders, shares.groups(), silent, thread, System::nanoTime);
    }

    Append nextAppend() throws InterruptedException {
        return Objects.requireNonNull(appends.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "no append");
    }

    /** Ends broker 2 without telling the metadata. */
    void killSecond() {
        server.shutdownNow();
    }

    void fenceSecond() {
        metadata.apply(new Command.FenceBrokers(List.of(second)));
    }

    /** Moves a partition from broker 2, which keeps running, to broker 1. */
    void handOffFromSecond(PartitionId id) {
        Partition partition = Objects.requireNonNull(view.image().partition(id));
        var first = Objects.requireNonNull(view.image().broker(new BrokerId(1))).identity();
        var move = new HandOffProposal(partition.uid(), partition.leaderEpoch(), partition.version(), first);
        metadata.apply(new Command.HandOff(second, List.of(move)));
    }

    static <T> T result(CompletableFuture<T> future) {
        return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    static ErrorReason reason(CompletableFuture<?> future) {
        Throwable problem = catchThrowable(() -> result(future));
        assertThat(problem).isInstanceOf(CompletionException.class);
        assertThat(problem.getCause()).isNotInstanceOf(TimeoutException.class);
        return QueueFailures.of(problem).reason();
    }

    static void soon(ThrowingRunnable check) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(TIMEOUT)
                .untilAsserted(check);
    }

    @Override
    public void close() {
        leaders.close();
        server.shutdownNow();
        thread.shutdownNow();
    }
}

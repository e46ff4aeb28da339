package io.thalweg.system.chaos.liveness;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.thalweg.proto.v1.InitProducerRequest;
import io.thalweg.proto.v1.InitProducerResponse;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.Address;
import io.thalweg.system.chaos.network.Listener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Checks that new clients complete all {@link Operations} on both protocols, with each healthy broker as their only
 * bootstrap address. A failed operation is repeated with the same topic, group and transactional id, so that it cannot
 * avoid a stuck partition or coordinator.
 */
public final class Liveness {
    private static final AtomicInteger CHECKS = new AtomicInteger();
    private static final long RETRY_MILLIS = 200;

    private Liveness() {}

    /**
     * Runs the check. The brokers must have a Kafka port.
     *
     * @throws IllegalStateException naming each operation that has not completed within the limit
     */
    public static void check(BrokerSet brokers, List<BrokerProcess> healthy, Duration limit) {
        run(probes(brokers, healthy), limit);
    }

    /** Runs several checks of all brokers at once: a burst of connections, topic creations and group joins. */
    public static void burst(BrokerSet brokers, int checks, Duration limit) {
        run(
                Stream.generate(() -> probes(brokers, brokers.all()))
                        .limit(checks)
                        .flatMap(List::stream)
                        .toList(),
                limit);
    }

    private static List<Probe> probes(BrokerSet brokers, List<BrokerProcess> healthy) {
        int check = CHECKS.incrementAndGet();
        List<Probe> probes = new ArrayList<>();
        for (BrokerProcess broker : healthy) {
            int id = broker.id();
            String topic = "liveness-" + check + "-" + id;
            String groupProtocol = (check + id) % 2 == 0 ? "classic" : "consumer";
            probes.add(
                    new Probe(broker + ", native", new NativeOperations(brokers.address(id, Listener.CLIENT), topic)));
            probes.add(new Probe(
                    broker + ", Kafka",
                    new KafkaOperations(brokers.address(id, Listener.KAFKA), topic + "-kafka", groupProtocol)));
        }
        return probes;
    }

    private static void run(List<Probe> probes, Duration limit) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            probes.forEach(threads::execute);
            if (!Patience.until(limit, () -> probes.stream().allMatch(probe -> probe.complete))) {
                throw new IllegalStateException("new clients are stuck after " + limit.toSeconds() + " s: "
                        + probes.stream().filter(probe -> !probe.complete).toList());
            }
        } finally {
            probes.forEach(probe -> probe.canceled = true);
            threads.shutdownNow();
            Patience.until(limit, threads::isTerminated);
            probes.forEach(probe -> probe.operations.close());
        }
    }

    /** Requests producer ids from exactly this broker, all at once, as when many producers start together. */
    public static void requestProducerIds(Address broker, int count) throws ExecutionException, InterruptedException {
        ManagedChannel channel = Grpc.newChannelBuilder(broker.toString(), InsecureChannelCredentials.create())
                .build();
        try {
            List<Future<?>> responses = new ArrayList<>();
            var stub = ProduceServiceGrpc.newStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
            for (int index = 0; index < count; index++) {
                IdResponse response = new IdResponse(new CompletableFuture<>());
                stub.initProducer(InitProducerRequest.getDefaultInstance(), response);
                responses.add(response.id());
            }
            for (Future<?> response : responses) {
                response.get();
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private record IdResponse(CompletableFuture<Long> id) implements StreamObserver<InitProducerResponse> {
        @Override
        public void onNext(InitProducerResponse response) {
            id.complete(response.getProducerId());
        }

        @Override
        public void onError(Throwable failure) {
            id.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }

    private interface Step {
        void run() throws Exception;
    }

    private static final class Probe implements Runnable {
        private final String name;
        private final Operations operations;
        private final StringJoiner times = new StringJoiner(", ");
        private volatile String state = "not started";
        private volatile boolean complete;
        private volatile boolean canceled;

        Probe(String name, Operations operations) {
            this.name = name;
            this.operations = operations;
        }

        @Override
        public void run() {
            complete = retry("create topic", operations::createTopic)
                    && retry("produce", operations::produce)
                    && retry("transaction", operations::transact)
                    && retry("join/fetch/commit", operations::consume)
                    && retry("queue receive", operations::receive)
                    && retry("delete topic", operations::deleteTopic);
            System.out.println("liveness of " + name + ": " + times);
        }

        private boolean retry(String operation, Step step) {
            long begin = System.nanoTime();
            state = operation;
            while (!canceled) {
                try {
                    step.run();
                    times.add(state + " " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) + " ms");
                    return true;
                } catch (Exception e) {
                    state = operation + " (last failure: " + e + ")";
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
                }
            }
            return false;
        }

        @Override
        public String toString() {
            return name + ": " + state;
        }
    }
}

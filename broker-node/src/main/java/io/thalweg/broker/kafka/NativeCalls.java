package io.thalweg.broker.kafka;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.AccessGate;
import io.thalweg.broker.rpc.local.LocalCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Makes {@link LocalCalls} as the user of a Kafka connection. Thread-safe, never blocks. */
public final class NativeCalls {
    private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(25);

    private final LocalCalls calls;

    /** @param handlers runs the services */
    public NativeCalls(
            List<BindableService> services, AccessGate gate, Executor handlers, ScheduledExecutorService timer) {
        this.calls = new LocalCalls(services, gate, handlers, timer);
    }

    /** Calls a unary method, for a little less than Kafka's clients wait. Fails with a {@link RejectedException}. */
    public <Q, A> CompletableFuture<A> call(KafkaCall call, MethodDescriptor<Q, A> method, Q request) {
        return call(call, method, request, USUAL_TIMEOUT);
    }

    /** The same with another time limit. */
    public <Q, A> CompletableFuture<A> call(
            KafkaCall call, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        KafkaConnection connection = call.connection();
        var client =
                new LocalCalls.Client(connection.admission().principal(), connection.remoteAddress(), call.clientId());
        return calls.call(client, method, request, timeout);
    }
}

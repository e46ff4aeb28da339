package io.thalweg.client.fake;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Makes a broker ignore new calls and send nothing on open streams, while its connections stay open. */
public final class Silence implements ServerInterceptor {
    private final Map<String, Integer> calls = new ConcurrentHashMap<>();
    private volatile boolean silent;

    public void begin() {
        silent = true;
    }

    public boolean hasReceived(String method) {
        return received(method) > 0;
    }

    public int received(String method) {
        return calls.getOrDefault(method, 0);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        calls.merge(String.valueOf(call.getMethodDescriptor().getBareMethodName()), 1, Integer::sum);
        if (silent) {
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(
                new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(A message) {
                        if (!silent) {
                            super.sendMessage(message);
                        }
                    }
                },
                headers);
    }
}

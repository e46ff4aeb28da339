package io.thalweg.stream;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands before a listening socket of gRPC and takes the direct streams out of what it accepts. Their calls go to the
 * same services, through the same interceptors, on the event loop of their connection. Thread-safe.
 */
@Sharable
public final class StreamPort extends ChannelInboundHandlerAdapter {
    /** If set on an accepted connection, receives each change in the memory of its stream's unsent messages. */
    public static final AttributeKey<LongConsumer> UNSENT_BYTES = AttributeKey.valueOf("thalweg-unsent-bytes");

    /** An estimate of the objects that an unsent message keeps on the heap. */
    public static final int MESSAGE_OVERHEAD_BYTES = 256;

    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final ServerStreamTracer.Factory tracers;

    /**
     * @param services of the port; if several have a method, the last one serves it
     * @param names full names of the methods that take direct streams: such that never block
     * @param interceptors as gRPC's server has them: the last one is called first
     * @param tracers hear of the bytes of each stream
     */
    public StreamPort(
            List<BindableService> services,
            Set<String> names,
            List<ServerInterceptor> interceptors,
            ServerStreamTracer.Factory tracers) {
        this.tracers = tracers;
        this.methods = methodsOf(services, names, interceptors);
    }

    static Map<String, ServerMethodDefinition<?, ?>> methodsOf(
            List<BindableService> services, Set<String> names, List<ServerInterceptor> interceptors) {
        Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
        for (BindableService service : services) {
            ServerServiceDefinition intercepted = ServerInterceptors.intercept(service, interceptors);
            for (ServerMethodDefinition<?, ?> method : intercepted.getMethods()) {
                String name = method.getMethodDescriptor().getFullMethodName();
                if (names.contains(name)) {
                    methods.put(name, method);
                }
            }
        }
        return methods;
    }

    @Nullable
    ServerMethodDefinition<?, ?> method(String name) {
        return methods.get(name);
    }

    ServerStreamTracer tracer(String method, Metadata headers) {
        return tracers.newServerStreamTracer(method, headers);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Channel connection) {
            // In front of what gRPC is about to add.
            connection.pipeline().addLast(new FirstByte(() -> new AcceptedStream(this, connection).connection()));
        }
        context.fireChannelRead(message);
    }
}

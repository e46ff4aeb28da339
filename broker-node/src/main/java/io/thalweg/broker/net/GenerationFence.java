package io.thalweg.broker.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.thalweg.metadata.model.Generation;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Fails the peer calls between different generations of a cluster, as if the other broker were down. Only
 * {@code DescribeVoter} always passes. Thread-safe.
 *
 * <p>The header is {@code CLUSTERID/GENERATION}, or {@code CLUSTERID/new} until a new directory has formed a cluster or
 * had a session. The caller of a metadata method also checks the response.
 */
public final class GenerationFence implements ClientInterceptor, ServerInterceptor {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("thalweg-generation", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> INDEX =
            Metadata.Key.of("thalweg-cluster-index", Metadata.ASCII_STRING_MARSHALLER);
    private static final String NEW = "new";
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final Status REJECTION = Status.UNAVAILABLE.withDescription(
            "the two brokers belong to different generations of the cluster; see docs/operations/scale.md#voters");

    private final String prefix;
    private final Observer observer;
    private volatile @Nullable Generation own;
    private volatile Generation ofOtherVoters = Generation.FIRST;

    /** Is called on the threads of the calls. */
    public interface Observer {
        /** A new directory forms a cluster, or opens its first session. Must store the generation before it returns. */
        void onJoined(Generation generation);

        /** A broker that this one has called is of another generation. */
        void onForeignResponse(Generation other);

        /** A broker of another generation has called, with its {@link #clusterIndex}. */
        void onForeignCaller(Generation other, long clusterIndex);

        /** The index of this broker's image if its cluster may stop a younger one, or else 0. */
        long clusterIndex();
    }

    /** @param own null for a directory that has never had a session */
    public GenerationFence(UUID clusterId, @Nullable Generation own, Observer observer) {
        this.prefix = clusterId + "/";
        this.own = own;
        this.observer = observer;
    }

    /** @param formed null if this voter is late, and has just heard from one that has formed the cluster */
    public void beforeForming(@Nullable Generation formed) {
        Generation adopted = Objects.requireNonNullElse(formed, ofOtherVoters);
        observer.onJoined(adopted);
        own = adopted;
    }

    /** Whether calls without the header are rejected. */
    boolean requiresHeader() {
        Generation known = own;
        return known != null && known.recoveries() > 0;
    }

    private Metadata stamped(Metadata headers) {
        Generation known = own;
        headers.discardAll(HEADER);
        headers.put(HEADER, prefix + (known == null ? NEW : Long.toString(known.value())));
        return headers;
    }

    /** Null unless the header names a generation of this cluster. */
    private @Nullable Generation parse(@Nullable String header) {
        String text = header != null && header.startsWith(prefix) ? header.substring(prefix.length()) : "";
        return NUMBER.matcher(text).matches() ? new Generation(Long.parseLong(text)) : null;
    }

    private boolean matches(@Nullable String header) {
        Generation other = parse(header);
        return other == null ? !requiresHeader() : own == null || other.equals(own);
    }

    private boolean admits(MethodDescriptor<?, ?> method, @Nullable String header) {
        if (header != null && !header.startsWith(prefix)) {
            // The session's own check names both cluster ids.
            return is(method, MetadataServiceGrpc.getSessionMethod());
        }
        return (prefix + NEW).equals(header) || matches(header);
    }

    private static boolean is(MethodDescriptor<?, ?> method, MethodDescriptor<?, ?> other) {
        return method.getFullMethodName().equals(other.getFullMethodName());
    }

    /** Direct streams, which include link probes, have no response headers. */
    private static boolean hasStampedResponse(MethodDescriptor<?, ?> method) {
        return MetadataServiceGrpc.SERVICE_NAME.equals(method.getServiceName()) && !is(method, ProbeStream.METHOD);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> plain, Metadata headers, ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = plain.getMethodDescriptor();
        ServerCall<Q, A> call = hasStampedResponse(method) ? new StampedResponse<>(plain) : plain;
        String header = headers.get(HEADER);
        boolean decided = own != null;
        Generation other = parse(header);
        if (other != null && !matches(header)) {
            String index = headers.get(INDEX);
            observer.onForeignCaller(
                    other, index != null && NUMBER.matcher(index).matches() ? Long.parseLong(index) : 0);
        }
        if (is(method, MetadataServiceGrpc.getDescribeVoterMethod())) {
            return next.startCall(call, headers);
        }
        if (!admits(method, header)) {
            call.close(REJECTION, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (decided) {
            return listener;
        }
        // This broker may join another generation than the caller's while the stream is open.
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q message) {
                if (admits(method, header)) {
                    super.onMessage(message);
                }
            }
        };
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(ClientCall.Listener<A> listener, Metadata headers) {
                headers.put(INDEX, Long.toString(observer.clusterIndex()));
                super.start(
                        hasStampedResponse(method) ? new CheckedResponse<>(method, this, listener) : listener,
                        stamped(headers));
            }
        };
    }

    private final class StampedResponse<Q, A> extends SimpleForwardingServerCall<Q, A> {
        StampedResponse(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            super.sendHeaders(stamped(headers));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(status, stamped(trailers));
        }
    }

    private final class CheckedResponse<A> extends SimpleForwardingClientCallListener<A> {
        private final MethodDescriptor<?, A> method;
        private final ClientCall<?, A> call;
        private @Nullable String header;

        CheckedResponse(MethodDescriptor<?, A> method, ClientCall<?, A> call, ClientCall.Listener<A> listener) {
            super(listener);
            this.method = method;
            this.call = call;
        }

        @Override
        public void onHeaders(Metadata headers) {
            read(headers);
            super.onHeaders(headers);
        }

        @Override
        public void onMessage(A message) {
            // All sessions of a broker run on one thread.
            if (own == null && is(method, MetadataServiceGrpc.getSessionMethod())) {
                Generation joined = Objects.requireNonNullElse(parse(header), Generation.FIRST);
                observer.onJoined(joined);
                own = joined;
            }
            if (isTrusted()) {
                super.onMessage(message);
            } else {
                call.cancel(REJECTION.getDescription(), null);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (header == null) {
                read(trailers);
            }
            // The trailers have the reason of a rejection, and some reasons stop the caller.
            boolean trusted = isTrusted();
            super.onClose(!trusted && status.isOk() ? REJECTION : status, trusted ? trailers : new Metadata());
        }

        private void read(Metadata metadata) {
            header = metadata.get(HEADER);
            Generation other = parse(header);
            if (other != null && is(method, MetadataServiceGrpc.getDescribeVoterMethod())) {
                ofOtherVoters = other;
            }
            if (other != null && !matches(header)) {
                observer.onForeignResponse(other);
            }
        }

        private boolean isTrusted() {
            return is(method, MetadataServiceGrpc.getDescribeVoterMethod()) || matches(header);
        }
    }
}

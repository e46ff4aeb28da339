package io.thalweg.broker.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.codec.CanonicalBytes;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.UserAttempt;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Puts the {@code thalweg-attempt} header into the call's context. */
public final class AttemptHeader implements ServerInterceptor {

    /** Has no value if the client does not number its attempts. */
    public static final Context.Key<CallAttempt> ATTEMPT = Context.key("thalweg-attempt");

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("thalweg-attempt", Metadata.ASCII_STRING_MARSHALLER);

    /** Receives the method's name and a hash of the request, before the handler runs. */
    private static final Context.Key<AtomicReference<String>> REQUEST = Context.key("thalweg-request");

    /**
     * Identifies the attempt, or returns null without the header. The id covers the user and the request, so that a
     * reused UUID neither returns nor fences the result of another call.
     */
    public static @Nullable UserAttempt identify(Context context, String user) {
        CallAttempt attempt = ATTEMPT.get(context);
        if (attempt == null) {
            return null;
        }
        AtomicReference<String> request = REQUEST.get(context);
        var id = ByteBuffer.wrap(
                HashFunction.SHA_256.hash(attempt.call() + " " + (request == null ? "" : request.get()) + " " + user));
        return new UserAttempt(hashOf(user), new UUID(id.getLong(), id.getLong()), attempt.number());
    }

    /** Identifies the attempt of the current call. */
    public static @Nullable UserAttempt current(String user) {
        return identify(Context.current(), user);
    }

    /** See {@link UserAttempt#user}. */
    public static long hashOf(String user) {
        return ByteBuffer.wrap(HashFunction.SHA_256.hash(user)).getLong();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String text = headers.get(HEADER);
        if (text == null) {
            return next.startCall(call, headers);
        }
        CallAttempt attempt;
        try {
            attempt = CallAttempt.parse(text);
        } catch (IllegalArgumentException e) {
            var error = StatusMapper.exception(
                    Failure.invalid("The thalweg-attempt header must be UUID/NUMBER, with a number from 1."));
            call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
            return new ServerCall.Listener<>() {};
        }
        var request = new AtomicReference<>("");
        Context context = Context.current().withValues(ATTEMPT, attempt, REQUEST, request);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
                Contexts.interceptCall(context, call, headers, next)) {
            @Override
            public void onMessage(Q message) {
                if (call.getMethodDescriptor().getType().clientSendsOneMessage()
                        && message instanceof MessageLite proto) {
                    request.set(call.getMethodDescriptor().getFullMethodName()
                            + HexFormat.of().formatHex(hashOfRequest(proto)));
                }
                super.onMessage(message);
            }
        };
    }

    /** Some languages order the entries of a map differently in each attempt. */
    private static byte[] hashOfRequest(MessageLite request) {
        return HashFunction.SHA_256.hash(CanonicalBytes.of(request));
    }
}

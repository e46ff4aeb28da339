package io.thalweg.broker.rpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.thalweg.metadata.model.CallAttempt;
import java.util.Objects;

/** Puts the {@code thalweg-attempt} header into the call's context. */
public final class AttemptHeader implements ServerInterceptor {

    /** Has no value if the client does not number its attempts. */
    public static final Context.Key<CallAttempt> ATTEMPT = Context.key("thalweg-attempt");

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("thalweg-attempt", Metadata.ASCII_STRING_MARSHALLER);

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
        return Contexts.interceptCall(Context.current().withValue(ATTEMPT, attempt), call, headers, next);
    }
}

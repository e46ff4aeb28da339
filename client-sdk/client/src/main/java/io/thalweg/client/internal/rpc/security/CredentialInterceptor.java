package io.thalweg.client.internal.rpc.security;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.internal.credential.Refusals;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.runtime.cluster.Timeouts;
import io.thalweg.stream.DeferredCall;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Gives each call to one broker its credential. When that is refused, the next call gets a fresh one, and the error
 * says whether to try again. Errors that are made here travel as the cause of a status.
 */
final class CredentialInterceptor implements ClientInterceptor {

    /** A stream that lived so long was let in, even if it had nothing to say. A refusal takes a second. */
    private static final long ADMITTED_NANOS = 3_000_000_000L;

    private static final long LONGEST_FETCH_NANOS = 30_000_000_000L;

    private final BrokerAddress broker;
    private final CachedBearer bearers;
    private final Refusals refusals;
    private final Authentication.Tools tools;

    CredentialInterceptor(BrokerAddress broker, CachedBearer bearers, Refusals refusals, Authentication.Tools tools) {
        this.broker = broker;
        this.bearers = bearers;
        this.refusals = refusals;
        this.tools = tools;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new CredentialCall<>(next.newCall(method, options), method.getFullMethodName(), options.getDeadline());
    }

    /** The call itself was never sent, so its outcome is known whatever became of a log-in. */
    private BrokerError unfetched(Throwable failure, Refusals.Attempt attempt) {
        if (failure instanceof TimeoutException) {
            return BrokerError.of(ErrorReason.UNREACHABLE, "timed out waiting for a token or login for " + broker);
        }
        BrokerError error = BrokerError.from(failure);
        if (error.reason() == ErrorReason.UNAUTHENTICATED || error.reason() == ErrorReason.INVALID_CONFIG) {
            Map<String, String> details = new HashMap<>(error.details());
            details.putIfAbsent("cause", "missing");
            BrokerError refusal = new BrokerError(ErrorReason.UNAUTHENTICATED, error.message(), details);
            return refusals.refused(attempt, now()) ? refusal : refusal.provisional();
        }
        return error.reason().outcomeUnknown()
                ? new BrokerError(
                        ErrorReason.UNREACHABLE,
                        "the login to " + broker + " failed: " + error.message(),
                        error.details())
                : error;
    }

    static Status statusOf(BrokerError error) {
        return Status.UNAVAILABLE.withCause(error.toException());
    }

    private long now() {
        return tools.clocks().nowNanos();
    }

    /** A call that starts when its credential is available. */
    private final class CredentialCall<Q, A> extends DeferredCall<Q, A> {
        private final ClientCall<Q, A> call;
        private final String name;
        private final @Nullable Deadline deadline;

        CredentialCall(ClientCall<Q, A> call, String name, @Nullable Deadline deadline) {
            this.call = call;
            this.name = name;
            this.deadline = deadline;
        }

        @Override
        protected void prepare(Listener<A> listener, Metadata headers) {
            long started = now();
            long patience = deadline == null ? LONGEST_FETCH_NANOS : deadline.timeRemaining(TimeUnit.NANOSECONDS);
            Timeouts.orTimeout(bearers.get(), patience, TimeUnit.NANOSECONDS).whenComplete((bearer, failure) -> {
                if (failure == null) {
                    bearer.addTo(headers);
                    var attempt = new Refusals.Attempt(broker, name, started, bearer.version(), bearer.fetchedNanos());
                    proceed(call, new Outcome<>(listener, bearer, attempt), headers);
                } else {
                    fail(statusOf(unfetched(failure, new Refusals.Attempt(broker, name, started, 0, started))));
                }
            });
        }
    }

    private final class Outcome<A> extends ForwardingClientCallListener.SimpleForwardingClientCallListener<A> {
        private final Bearer bearer;
        private final Refusals.Attempt attempt;
        private final long sentNanos = now();
        private boolean answered;

        Outcome(ClientCall.Listener<A> listener, Bearer bearer, Refusals.Attempt attempt) {
            super(listener);
            this.bearer = bearer;
            this.attempt = attempt;
        }

        @Override
        public void onMessage(A message) {
            if (!answered) {
                answered = true;
                bearer.accepted();
                refusals.accepted(attempt, now());
            }
            super.onMessage(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.getCode() != Status.Code.UNAUTHENTICATED) {
                super.onClose(status, trailers);
                return;
            }
            BrokerError error = tools.errors().apply(status.asException(trailers));
            boolean isFinal = isFinal(error);
            bearer.refused();
            super.onClose(statusOf(isFinal ? error : error.provisional()), new Metadata());
        }

        private boolean isFinal(BrokerError error) {
            boolean ranOut =
                    bearer.wasAccepted() && "expired".equals(error.details().get("cause"));
            if (answered || ranOut || now() - sentNanos > ADMITTED_NANOS) {
                refusals.ended(attempt, now());
                return false;
            }
            return refusals.refused(attempt, now());
        }
    }
}

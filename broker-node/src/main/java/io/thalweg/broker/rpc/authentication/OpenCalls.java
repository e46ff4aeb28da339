package io.thalweg.broker.rpc.authentication;

import io.grpc.MethodDescriptor;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.security.authentication.Credential;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.broker.security.quota.QuotaManagement;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.proto.v1.AccessServiceGrpc;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.QueueServiceGrpc;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Ends calls whose credential no longer gives the principal with which they began. Streams are judged by a timer, so
 * their messages cost nothing. A unary call is judged again when its request is complete, or a client could open calls
 * in advance and use them after a revocation. Thread-safe.
 *
 * <p>A {@code ProduceStream} stops accepting requests, responds to pending ones (for up to 30 s after an expiry,
 * otherwise 1 s), and closes. Other streams, and a waiting {@code Fetch} or {@code Receive}, are closed immediately; a
 * group member has its session timeout to reconnect.
 *
 * <p>The detail {@code unanswered=0} guarantees that no request without a response was stored. A user who gains or
 * loses super-user status receives {@code expired} and only has to call again.
 */
final class OpenCalls {

    /** An expiry is routine, so a producer gets all its answers. It cannot send meanwhile. */
    private static final long DRAIN_AT_EXPIRY_MILLIS = 30_000;

    private static final long DRAIN_MILLIS = 1_000;
    private static final String PRODUCE_STREAM =
            ProduceServiceGrpc.getProduceStreamMethod().getFullMethodName();
    /** Unary, but it waits for records to come. */
    private static final String FETCH = FetchServiceGrpc.getFetchMethod().getFullMethodName();

    private static final String RECEIVE = QueueServiceGrpc.SERVICE_NAME + "/Receive";
    private static final String WHO_AM_I = AccessServiceGrpc.SERVICE_NAME + "/WhoAmI";

    private final AuthenticationParts parts;
    private final Set<Admitted> watched = ConcurrentHashMap.newKeySet();
    private final Map<Admitted, Drain> draining = new ConcurrentHashMap<>();

    private record Drain(Failure failure, long untilMillis) {}

    OpenCalls(AuthenticationParts parts) {
        this.parts = parts;
    }

    /** Whether the method is refused to an anonymous caller now. Access is managed by known users in every mode. */
    boolean needsCredential(MethodDescriptor<?, ?> method) {
        return parts.needsCredential()
                || (AccessServiceGrpc.SERVICE_NAME.equals(method.getServiceName())
                        && !method.getFullMethodName().equals(WHO_AM_I)
                        && !QuotaManagement.isOpenToAnyone(
                                String.valueOf(method.getBareMethodName()),
                                parts.access().get()));
    }

    void admit(AuthenticatedCall<?, ?> call, CallOrigin origin, Credential credential, Principal principal) {
        call.start(principal, new Admitted(call, origin, credential, principal));
    }

    /** Judges all streams. For one thread at a time. */
    void review() {
        if (parts.needsCredential()) {
            watched.forEach(Admitted::enforce);
        } else if (parts.mode() == AccessMode.OBSERVE) {
            watched.forEach(Admitted::observe);
        }
    }

    /** Closes the streams whose answers take too long. */
    void endOverdue(long nowMillis) {
        draining.forEach((admitted, drain) -> {
            if (drain.untilMillis() <= nowMillis) {
                draining.remove(admitted);
                admitted.call.end(drain.failure());
            }
        });
    }

    private final class Admitted implements AuthenticatedCall.Watcher {
        private final AuthenticatedCall<?, ?> call;
        private final CallOrigin origin;
        private final Credential credential;
        private final Principal principal;
        private boolean observedEnd;

        Admitted(AuthenticatedCall<?, ?> call, CallOrigin origin, Credential credential, Principal principal) {
            this.call = call;
            this.origin = origin;
            this.credential = credential;
            this.principal = principal;
        }

        @Override
        public void onStart() {
            if (call.method().getType() != MethodDescriptor.MethodType.UNARY || is(FETCH) || is(RECEIVE)) {
                watched.add(this);
            }
        }

        @Override
        public @Nullable Failure onRequest() {
            Verdict.Outcome cause = needsCredential(call.method()) ? reportEnd() : null;
            return cause == null ? null : AuthenticationFailures.of(cause, origin);
        }

        @Override
        public void onEnd() {
            watched.remove(this);
            draining.remove(this);
        }

        private void enforce() {
            Verdict.Outcome cause = reportEnd();
            if (cause == null) {
                return;
            }
            watched.remove(this);
            Failure failure = AuthenticationFailures.of(cause, origin);
            if (is(PRODUCE_STREAM)) {
                long millis = cause == Verdict.Outcome.EXPIRED ? DRAIN_AT_EXPIRY_MILLIS : DRAIN_MILLIS;
                draining.put(this, new Drain(failure, parts.monotonicMillis() + millis));
                call.drain(failure);
            } else {
                call.end(failure);
            }
        }

        /** If the call must end, tells meters and audit log and returns the cause; else null. */
        private Verdict.@Nullable Outcome reportEnd() {
            Verdict verdict = parts.judge(credential);
            if (verdict.isAccepted() && verdict.principal().equals(principal)) {
                return null;
            }
            // A user who became a super user, or is one no more, only has to call again.
            Verdict.Outcome cause = verdict.isAccepted() ? Verdict.Outcome.EXPIRED : verdict.outcome();
            parts.listener().onStreamEnded(cause);
            if (cause != Verdict.Outcome.EXPIRED) {
                parts.auditFailure(verdict, origin);
            }
            return cause;
        }

        private void observe() {
            if (!observedEnd && !principal.isAnonymous()) {
                Verdict verdict = parts.judge(credential);
                if (verdict.outcome() == Verdict.Outcome.INVALID) {
                    observedEnd = true;
                    parts.auditFailure(verdict, origin);
                }
            }
        }

        private boolean is(String method) {
            return call.method().getFullMethodName().equals(method);
        }
    }
}

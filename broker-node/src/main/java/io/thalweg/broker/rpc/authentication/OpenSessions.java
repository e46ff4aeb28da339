package io.thalweg.broker.rpc.authentication;

import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.metadata.model.access.AccessMode;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The log-ins of open connections. One ends when its credential would give another principal, and in every access mode:
 * its requests are new calls, which the client port would not take in that name either. That of an anonymous caller
 * also ends with {@code enforce}. Thread-safe.
 */
public final class OpenSessions {

    private final AuthenticationParts parts;
    private final Set<Session> open = ConcurrentHashMap.newKeySet();

    public OpenSessions(AuthenticationParts parts) {
        this.parts = parts;
    }

    /** @param onEnd hears the cause at most once, on any thread, and must neither block nor throw */
    public Session begin(LoginStep.Admitted login, CallOrigin origin, Consumer<Verdict.Outcome> onEnd) {
        Session session = new Session(login, origin, onEnd);
        open.add(session);
        return session;
    }

    /** Ends the sessions whose credential no longer counts. For a timer. */
    public void review() {
        open.forEach(Session::isCurrent);
    }

    /** What one connection has proved. */
    public final class Session {
        private final LoginStep.Admitted login;
        private final CallOrigin origin;
        private final Consumer<Verdict.Outcome> onEnd;
        private volatile boolean over;

        private Session(LoginStep.Admitted login, CallOrigin origin, Consumer<Verdict.Outcome> onEnd) {
            this.login = login;
            this.origin = origin;
            this.onEnd = onEnd;
        }

        /** That of the log-in. */
        public Principal principal() {
            return login.principal();
        }

        /** The same while the credential gives it, also after {@link #close}; else the anonymous one. */
        public Principal presentPrincipal() {
            return parts.judge(login.credential()).principal().equals(principal()) ? principal() : Principal.ANONYMOUS;
        }

        /** The time until its credential expires, at least 1; {@link Principal#NEVER} if it does not. */
        public long remainingMillis() {
            long expiry = principal().expiresAtMillis();
            return expiry == Principal.NEVER
                    ? expiry
                    : Math.max(1, expiry - parts.wallMillis().getAsLong());
        }

        /** Judges the credential now, at the cost of two look-ups, and ends the session if that no longer counts. */
        public boolean isCurrent() {
            Verdict verdict = parts.judge(login.credential());
            if (verdict.principal().equals(principal()) && (verdict.isAccepted() || !parts.needsCredential())) {
                return !over;
            }
            if (close()) {
                // A user who became a super user, or is one no more, only has to log in again.
                Verdict.Outcome cause = verdict.isAccepted() ? Verdict.Outcome.EXPIRED : verdict.outcome();
                parts.listener().onStreamEnded(cause);
                if (cause != Verdict.Outcome.EXPIRED && parts.mode() != AccessMode.OPEN) {
                    parts.auditFailure(verdict, origin);
                }
                onEnd.accept(cause);
            }
            return false;
        }

        /** Forgets the session without a word. Returns whether it was open. */
        public boolean close() {
            over = true;
            return open.remove(this);
        }
    }
}

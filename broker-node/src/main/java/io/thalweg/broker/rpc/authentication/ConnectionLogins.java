package io.thalweg.broker.rpc.authentication;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.security.authentication.AnonymousUser;
import io.thalweg.broker.security.authentication.BearerTokens;
import io.thalweg.broker.security.authentication.CertificateUsers;
import io.thalweg.broker.security.authentication.Credential;
import io.thalweg.broker.security.authentication.FairQueue;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.broker.security.authentication.sasl.SaslMechanism;
import io.thalweg.broker.security.authentication.scram.Passwords;
import io.thalweg.broker.security.authentication.scram.ScramServer;
import io.thalweg.proto.v1.ErrorReason;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Log-ins for a protocol whose connections have one user each. Checks, delays and the pace of guesses are those of the
 * client port, and shared with it. Thread-safe, never blocks.
 */
public final class ConnectionLogins {

    /** So many signatures wait for their thread, and so many passwords for theirs. */
    static final int MOST_UNVERIFIED = 128;

    /** What reads the credentials. */
    public record Checks(BearerTokens tokens, CertificateUsers certificates, ScramServer scram, Passwords passwords) {}

    final AuthenticationParts parts;
    final Checks checks;
    final PasswordPace pace;
    final SlowChecks signatures;
    final SlowChecks hashes;

    /**
     * @param verifying verifies signatures
     * @param hashing one thread, which hashes passwords
     */
    public ConnectionLogins(
            AuthenticationParts parts, Checks checks, PasswordPace pace, Executor verifying, Executor hashing) {
        this.parts = parts;
        this.checks = checks;
        this.pace = pace;
        this.signatures = new SlowChecks(verifying);
        this.hashes = new SlowChecks(hashing);
    }

    /** Whether a connection without a valid credential is refused now. */
    public boolean needsCredential() {
        return parts.needsCredential();
    }

    /** Whether a connection without SASL has a user now. */
    public boolean namesUser(@Nullable SSLSession tls, boolean allowsAnonymous) {
        return parts.judge(credentialOf(tls, allowsAnonymous)).isAccepted();
    }

    /** An invalid certificate never falls back to the anonymous user. */
    private Credential credentialOf(@Nullable SSLSession tls, boolean allowsAnonymous) {
        Credential presented = checks.certificates().read(tls);
        return allowsAnonymous && presented.equals(Credential.NONE) ? AnonymousUser.CREDENTIAL : presented;
    }

    /** Begins an exchange. If it {@code isRequired}, an invalid token is rejected in every access mode. */
    public SaslLogin begin(SaslMechanism mechanism, CallOrigin origin, boolean isRequired) {
        return new SaslLogin(this, mechanism, origin, isRequired);
    }

    /** Rejects and audits a connection without SASL on a listener that requires it. */
    public LoginStep rejectMissingSasl(CallOrigin origin) {
        parts.report(parts.judge(Credential.NONE), origin, true);
        return new LoginStep.Refused(Failure.of(
                ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                "This listener requires SASL. Set security.protocol, sasl.mechanism and a credential in the client."));
    }

    /** Judges a connection that does without SASL: it has a client certificate, or nothing. */
    public LoginStep withoutSasl(@Nullable SSLSession tls, CallOrigin origin) {
        return withoutSasl(tls, false, origin);
    }

    /** The same on a Kafka listener, which may give a client without a certificate the user {@code ANONYMOUS}. */
    public LoginStep withoutSasl(@Nullable SSLSession tls, boolean allowsAnonymous, CallOrigin origin) {
        Credential credential = credentialOf(tls, allowsAnonymous);
        return conclude(credential, parts.judge(credential), origin, needsCredential());
    }

    /** Tells meters and audit log. Unless the credential {@code isNeeded}, a bad one makes its caller anonymous. */
    LoginStep conclude(Credential credential, Verdict verdict, CallOrigin origin, boolean isNeeded) {
        parts.report(verdict, origin, isNeeded);
        return isNeeded && !verdict.isAccepted()
                ? new LoginStep.Refused(AuthenticationFailures.of(verdict, origin))
                : new LoginStep.Admitted("", credential, verdict.principal());
    }

    /** Checks that wait for a thread. A connection has only one, so addresses take turns, not connections. */
    static final class SlowChecks {
        private final FairQueue<WaitingCheck> waiting = new FairQueue<>(MOST_UNVERIFIED);
        private final Executor thread;

        private SlowChecks(Executor thread) {
            this.thread = thread;
        }

        void add(CallOrigin origin, WaitingCheck check) {
            WaitingCheck displaced = waiting.add(origin.address(), check);
            if (displaced == null) {
                thread.execute(this::checkNext);
            } else {
                displaced.sendAway();
            }
        }

        private void checkNext() {
            WaitingCheck next = waiting.poll();
            if (next != null) {
                next.check();
            }
        }
    }
}

package io.thalweg.broker.rpc.authentication;

import io.thalweg.broker.security.audit.Actor;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.audit.AuditLog;
import io.thalweg.broker.security.authentication.AuthenticationListener;
import io.thalweg.broker.security.authentication.Credential;
import io.thalweg.broker.security.authentication.FailedLogins;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.security.quota.ClientIdentity;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.AccessMode;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the interceptor and the log-ins share.
 *
 * @param access users, tokens and the mode, the newest that this broker has
 * @param alwaysNeedsCredential whether anonymous clients are rejected in every mode
 * @param wallMillis milliseconds since the epoch, for expiry
 * @param nanos monotonic, for delays
 */
public record AuthenticationParts(
        Supplier<AccessImage> access,
        boolean alwaysNeedsCredential,
        FailedLogins failures,
        AuditLog audit,
        ClientActivity activity,
        AuthenticationListener listener,
        LongSupplier wallMillis,
        LongSupplier nanos) {

    Verdict judge(Credential credential) {
        return credential.judge(access.get(), wallMillis.getAsLong());
    }

    AccessMode mode() {
        return access.get().mode();
    }

    boolean needsCredential() {
        return alwaysNeedsCredential || mode() == AccessMode.ENFORCE;
    }

    long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    /** Counts a verdict. A failure is audited if the credential {@code isNeeded}, a bad one also in {@code observe}. */
    void report(Verdict verdict, CallOrigin origin, boolean isNeeded) {
        listener.onVerdict(verdict.kind(), verdict.outcome());
        boolean isObserved = verdict.outcome() != Verdict.Outcome.MISSING && mode() == AccessMode.OBSERVE;
        if (!verdict.isAccepted() && (isNeeded || isObserved)) {
            auditFailure(verdict, origin);
        }
    }

    void auditFailure(Verdict verdict, CallOrigin origin) {
        Actor actor = new Actor(verdict.user(), verdict.kind().label(), origin.address());
        activity.record(ClientEvent.FAILED_LOGINS, new ClientIdentity("", "", origin.address()));
        audit.record(AuditEvent.loginFailed(actor, origin.method(), verdict.reason()));
    }
}

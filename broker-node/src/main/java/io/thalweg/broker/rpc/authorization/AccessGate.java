package io.thalweg.broker.rpc.authorization;

import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.thalweg.broker.rpc.CallerAddress;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authentication.CallerPrincipal;
import io.thalweg.broker.security.audit.Actor;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.audit.AuditLog;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authorization.Authorizer;
import io.thalweg.broker.security.quota.CallQuota;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.broker.security.quota.Quotas;
import java.net.SocketAddress;
import java.util.Objects;

/**
 * Admits a call to the client port according to the {@link MethodTable}, counts its connection toward the user's quota,
 * and passes the {@link Caller} to its handler. Thread-safe, never blocks.
 */
public final class AccessGate implements ServerInterceptor {
    /** The header in which a client sends its client id. */
    public static final Metadata.Key<String> CLIENT_ID =
            Metadata.Key.of("thalweg-client-id", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    private final MethodTable table;
    private final Authorizer authorizer;
    private final Quotas quotas;
    private final AuditLog audit;
    private final MirrorWrites mirrors;

    public AccessGate(Authorizer authorizer, Quotas quotas, AuditLog audit) {
        this.table = new MethodTable(authorizer);
        this.authorizer = authorizer;
        this.quotas = quotas;
        this.audit = audit;
        this.mirrors = new MirrorWrites(authorizer::fencesMirrors);
    }

    /** This broker's counts of client events. */
    public ClientActivity activity() {
        return quotas.activity();
    }

    /** The unverified client id of a call, or else its user agent; empty if it has neither. */
    public static String clientId(Metadata headers) {
        String id = headers.get(CLIENT_ID);
        return id != null ? id : Objects.requireNonNullElse(headers.get(USER_AGENT), "");
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String fullName = call.getMethodDescriptor().getFullMethodName();
        MethodRule<Q, A> rule = table.rule(call.getMethodDescriptor());
        if (rule != null && rule.need() == Need.NOTHING) {
            return next.startCall(call, headers);
        }
        try {
            if (rule == null) {
                throw new RejectedException(Refusals.unlisted(fullName));
            }
            Caller caller = admit(call, rule.need());
            caller.identify(clientId(headers));
            return new GuardedCall<>(call, rule, caller, audit).start(headers, next);
        } catch (RejectedException e) {
            close(call, e.failure());
            return new ServerCall.Listener<>() {};
        }
    }

    private Caller admit(ServerCall<?, ?> call, Need need) throws RejectedException {
        Principal principal = CallerPrincipal.of(Context.current());
        Actor actor = new Actor(principal.name(), principal.kind().label(), CallerAddress.of(Context.current()));
        String method = Objects.requireNonNull(call.getMethodDescriptor().getBareMethodName());
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return admit(principal, actor, method, need, remote == null ? call : remote);
    }

    /** Lets in a request of the Kafka port, whose handler checks the rights. Whoever gets the caller ends it. */
    public Caller admit(Principal principal, String method, SocketAddress from) throws RejectedException {
        Actor actor = new Actor(principal.name(), principal.kind().label(), CallerAddress.of(from));
        return admit(principal, actor, method, Need.RIGHTS_IN_HANDLER, from);
    }

    private Caller admit(Principal principal, Actor actor, String method, Need need, Object connection)
            throws RejectedException {
        if (principal.isAnonymous() && !authorizer.admitsWithout(actor, method, "a credential")) {
            throw new RejectedException(Refusals.anonymous());
        }
        if (need == Need.BROKER && !authorizer.admitsWithout(actor, method, "a broker")) {
            throw new RejectedException(Refusals.reserved(actor.user(), method, "a broker, on the peer port"));
        }
        CallQuota quota = quotas.begin(actor.user(), connection);
        if (quota == null) {
            audit.record(AuditEvent.refused(actor, method, "", "too many connections"));
            throw new RejectedException(Refusals.tooManyConnections(actor.user()));
        }
        return new Caller(actor, principal.roles().names(), method, authorizer, quota, activity(), mirrors);
    }

    static void close(ServerCall<?, ?> call, Failure failure) {
        StatusRuntimeException refusal = StatusMapper.exception(failure);
        call.close(refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
    }
}

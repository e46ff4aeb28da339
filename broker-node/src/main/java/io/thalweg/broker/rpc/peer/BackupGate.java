package io.thalweg.broker.rpc.peer;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.thalweg.broker.rpc.authentication.CallerPrincipal;
import io.thalweg.broker.rpc.authorization.AccessGate;
import io.thalweg.broker.security.authentication.BackupSecret;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Tiering;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets the continuous backup's writer read on the peer port, whose addresses and certificates work between brokers in
 * every configuration. The writer also sends the secret of its term as its client id. A quorum recovery ends that term,
 * so the secret replaces the generation of the other peer calls. Thread-safe.
 *
 * @param peers guards the {@link PeerMethods}
 */
public record BackupGate(Supplier<ClusterImage> image, ServerInterceptor peers, AccessGate access)
        implements ServerInterceptor {

    /** The writer's client id is this, followed by the secret: a UUID, which the client omits from its logs. */
    public static final String CLIENT_ID = "thalweg-backup";

    private static final Set<String> READS = Set.of(
            "GetMetadata",
            "WatchMetadata",
            "DescribeFeatures",
            "DescribeTopic",
            "TakeCut",
            "ListCutOffsets",
            "Fetch",
            "FetchStream",
            "ListOffsets",
            "FindCoordinator",
            "ListQueues",
            "DescribeQueue",
            "ExportQueueState",
            "ListGroupSettings");

    static boolean serves(MethodDescriptor<?, ?> method) {
        return READS.contains(String.valueOf(method.getBareMethodName()));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!serves(call.getMethodDescriptor())) {
            return peers.interceptCall(call, headers, next);
        }
        String shown = AccessGate.clientId(headers);
        Tiering tiering = image.get().tiering();
        if (!shown.startsWith(CLIENT_ID)) {
            call.close(
                    Status.UNIMPLEMENTED.withDescription("this is the peer port; use the client port"), new Metadata());
        } else if (tiering == null
                || !tiering.backup().writer().term().equals(BackupSecret.term(shown.substring(CLIENT_ID.length())))) {
            // Retriable, because this broker's image may lack the claim.
            call.close(Status.UNAVAILABLE.withDescription("the caller is not the backup's writer"), new Metadata());
        } else {
            // Logs and metrics must not show the secret.
            headers.discardAll(AccessGate.CLIENT_ID);
            headers.put(AccessGate.CLIENT_ID, CLIENT_ID);
            Context reader = Context.current().withValue(CallerPrincipal.KEY, Principal.ADMIN);
            return Contexts.interceptCall(
                    reader, call, headers, (admitted, rest) -> access.interceptCall(admitted, rest, next));
        }
        return new ServerCall.Listener<>() {};
    }
}

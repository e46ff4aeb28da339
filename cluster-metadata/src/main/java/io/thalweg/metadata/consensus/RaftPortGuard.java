package io.thalweg.metadata.consensus;

import java.util.EnumSet;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Guards the Raft port. Only the protocol between voters is served: the client and admin protocols of Ratis, which
 * anybody could use to write commands or change the members, are refused.
 *
 * <p>A message for another voter is refused. Ratis takes whatever comes for its group; when addresses are mixed up, one
 * voter would count as two in an election or for a commit.
 */
final class RaftPortGuard implements GrpcServices.Customizer, ServerInterceptor {

    private static final String SERVER_PROTOCOL = "ratis.grpc.RaftServerProtocolService";

    private final ByteString self;

    /** @param self the name that this voter votes with */
    RaftPortGuard(String self) {
        this.self = ByteString.copyFromUtf8(self);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        return builder.intercept(this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!SERVER_PROTOCOL.equals(call.getMethodDescriptor().getServiceName())) {
            call.close(Status.PERMISSION_DENIED.withDescription("only voters are served on this port"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return new Addressed<>(call, next.startCall(call, headers));
    }

    /** Lets pass what is addressed to this voter. */
    private final class Addressed<Q> extends SimpleForwardingServerCallListener<Q> {

        private final ServerCall<Q, ?> call;
        private boolean refused;

        Addressed(ServerCall<Q, ?> call, ServerCall.Listener<Q> listener) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            RaftRpcRequestProto request = requestOf(message);
            if (request == null || request.getReplyId().equals(self)) {
                super.onMessage(message);
            } else {
                refused = true;
                call.close(
                        Status.FAILED_PRECONDITION.withDescription("this is voter " + self.toStringUtf8() + ", not "
                                + request.getReplyId().toStringUtf8()),
                        new Metadata());
                super.onCancel();
            }
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            if (!refused) {
                super.onCancel();
            }
        }

        @Override
        public void onComplete() {
            if (!refused) {
                super.onComplete();
            }
        }
    }

    private static @Nullable RaftRpcRequestProto requestOf(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        }
        if (message instanceof InstallSnapshotRequestProto snapshot) {
            return snapshot.getServerRequest();
        }
        return message instanceof StartLeaderElectionRequestProto election ? election.getServerRequest() : null;
    }
}

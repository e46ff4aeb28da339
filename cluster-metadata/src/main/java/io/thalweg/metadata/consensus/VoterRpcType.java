package io.thalweg.metadata.consensus;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * Ratis' gRPC, but for TLS, the addresses of voters ({@link VoterNames}), {@link Elections} and
 * {@link SerialAppends}. Ratis makes an instance by the name of the class.
 */
public final class VoterRpcType implements RpcType {

    private static final String NAMES = "thalweg.voter.names";
    private static final String ELECTIONS = "thalweg.voter.elections";
    private static final String TLS = "thalweg.voter.tls";

    /** Called by Ratis. */
    public VoterRpcType() {}

    /** Hands the names over to the factory of one Raft server. */
    static void setNames(Parameters parameters, VoterNames names) {
        parameters.put(NAMES, names, VoterNames.class);
    }

    static void setElections(Parameters parameters, Elections elections) {
        parameters.put(ELECTIONS, elections, Elections.class);
    }

    /** Hands TLS over likewise; null for plaintext. */
    static void setTls(Parameters parameters, @Nullable RaftTls tls) {
        if (tls != null) {
            parameters.put(TLS, tls, RaftTls.class);
        }
    }

    @Override
    public String name() {
        return VoterRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    private static final class Factory extends GrpcFactory {

        private final VoterNames names;
        private final Elections elections;
        private final @Nullable RaftTls tls;
        private final GrpcServices.Customizer guard;

        Factory(Parameters parameters) {
            super(parameters);
            this.names = parameters.getNonNull(NAMES, VoterNames.class);
            this.elections = parameters.getNonNull(ELECTIONS, Elections.class);
            this.tls = parameters.get(TLS, RaftTls.class);
            this.guard = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            RaftServer serial = SerialAppends.before(server, elections);
            return new VoterRpc(
                    tls == null ? (GrpcServicesImpl) super.newRaftServerRpc(serial) : secured(serial, tls),
                    names,
                    elections);
        }

        private GrpcServicesImpl secured(RaftServer server, RaftTls with) {
            return GrpcServicesImpl.newBuilder()
                    .setServer(server)
                    .setCustomizer((builder, types) -> guard.customize(RaftTlsPort.secure(builder, with), types))
                    .setServerSslContextForClient(with.dialsTls() ? new RaftTlsContext(with, true) : null)
                    .build();
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            return new Appender(server, state, follower);
        }
    }

    /** Ratis' appender wants Ratis' own services. */
    private static final class Appender extends GrpcLogAppender {
        /** Time for a follower to end its streams in order. It warns of those that are cancelled. */
        private static final long GRACE_MILLIS = 250;

        private static final long STAGING_CHECK_MILLIS = 500;
        private static final long BACKLOG_CHECK_MILLIS = 20;

        Appender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            super(server, state, follower);
        }

        /** Ratis abandons streams after an error, and would wait three seconds for them on each channel it closes. */
        @Override
        public void run() throws IOException {
            Context.CancellableContext streams = Context.ROOT.withCancellation();
            Context previous = streams.attach();
            try {
                scheduleStagingCheck();
                super.run();
            } finally {
                streams.detach(previous);
                CompletableFuture.delayedExecutor(GRACE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(streams::close);
            }
        }

        /**
         * Ratis checks a joining voter for a timeout only when that voter responds or the log is idle. The metadata log
         * is never idle, so a voter that dies while it joins would block all further changes. For a joining voter,
         * {@code onFollowerSuccessAppendEntries} queues that check and records no progress.
         */
        private void scheduleStagingCheck() {
            CompletableFuture.delayedExecutor(STAGING_CHECK_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(() -> {
                        if (isRunning() && getLeaderState().isFollowerBootstrapping(getFollower())) {
                            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
                            scheduleStagingCheck();
                        }
                    });
        }

        /** Ratis misses the signal of a response that arrives just before it waits. */
        @Override
        public long getWaitTimeMs() {
            boolean backlog = hasPendingDataRequests() && hasAppendEntries();
            return Math.min(super.getWaitTimeMs(), backlog ? BACKLOG_CHECK_MILLIS : Long.MAX_VALUE);
        }

        /** While entries wait for a follower's disk, Ratis would send a heartbeat after each heartbeat response. */
        @Override
        public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
                throws RaftLogIOException {
            boolean early = heartbeat && hasPendingDataRequests() && getHeartbeatWaitTimeMs() > 0;
            return early ? null : super.newAppendEntriesRequest(callId, heartbeat);
        }

        @Override
        public GrpcServicesImpl getServerRpc() {
            return ((VoterRpc) getServer().getRaftServer().getServerRpc()).services();
        }
    }
}

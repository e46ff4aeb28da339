package io.thalweg.metadata.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.Slow;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.BlockingClientCall;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test is the leader of one real follower. */
@Slow
class RepeatedAppendTest {
    private static final int ENTRIES = 100;
    private static final long TERM = 1;

    @TempDir
    private Path directory;

    /** A leader repeats an entry after a broken connection or a time-out, together with those that are new since. */
    @Test
    void shouldHaveEveryEntryThatItAcknowledged() throws Exception {
        try (RaftVoters voters = new RaftVoters(directory, 3, ConsensusSettings.Snapshots.DEFAULT)) {
            voters.start(1);
            Endpoint port = voters.settings(1).voterBind();
            ManagedChannel channel = NettyChannelBuilder.forAddress(port.host(), port.port())
                    .usePlaintext()
                    .build();
            try {
                BlockingClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> follower =
                        ClientCalls.blockingBidiStreamingCall(
                                channel,
                                RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                                CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
                for (long next = 0; next < ENTRIES; next += 2) {
                    follower.write(append(voters.clusterId, next, 1));
                    follower.write(append(voters.clusterId, next, 2));

                    assertThat(follower.read().getMatchIndex())
                            .as("an entry that follows the acknowledged ones")
                            .isEqualTo(next);
                    assertThat(follower.read().getMatchIndex()).isEqualTo(next + 1);
                }
                follower.write(append(voters.clusterId, ENTRIES, 0));

                voters.awaitEqualImages(ENTRIES - 1);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** So many entries from voter 2 to voter 1. All before them are committed. */
    private static AppendEntriesRequestProto append(UUID cluster, long first, int count) {
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder().setLeaderTerm(TERM).setLeaderCommit(first - 1);
        request.getServerRequestBuilder()
                .setRequestorId(name(2))
                .setReplyId(name(1))
                .getRaftGroupIdBuilder()
                .setId(RaftGroupId.valueOf(cluster).toByteString());
        if (first > 0) {
            request.getPreviousLogBuilder().setTerm(TERM).setIndex(first - 1);
        }
        for (long index = first; index < first + count; index++) {
            request.addEntriesBuilder()
                    .setTerm(TERM)
                    .setIndex(index)
                    .getStateMachineLogEntryBuilder()
                    .setClientId(ClientId.valueOf(cluster).toByteString())
                    .setCallId(index)
                    .setLogData(ByteString.copyFrom(CommandCodec.encode(new Command.Tick(index, List.of()))));
        }
        return request.build();
    }

    private static ByteString name(int voter) {
        return ByteString.copyFromUtf8(PeerNames.peerId(voter, new UUID(voter, voter)));
    }
}

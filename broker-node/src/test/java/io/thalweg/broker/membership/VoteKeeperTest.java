package io.thalweg.broker.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LocalVote;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.model.VoterPeer;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.VoterInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class VoteKeeperTest {

    private final List<ChangeVotersRequest> changes = new ArrayList<>();
    private LocalVote local = new LocalVote(false, "", false);
    private VoterSet known = voters("1-a", "2-a", "3-a");
    private CompletableFuture<DescribeVotersResponse> listed = listing("3-a", false);
    private CompletableFuture<ChangeVotersResponse> outcome = new CompletableFuture<>();
    private int lists;
    private long nowMillis;

    private final VoteKeeper keeper =
            new VoteKeeper(new BrokerId(3), () -> local, () -> known, new Leader(), Runnable::run, () -> nowMillis);

    @Test
    void shouldReplaceItsLostVoterWithOneRequestAtATime() {
        pollFor(60);

        assertThat(keeper.status()).isEqualTo(VoteStatus.MISSING);
        assertThat(changes)
                .containsExactly(ChangeVotersRequest.newBuilder()
                        .setAddBroker(3)
                        .setRemoveBroker(3)
                        .build());

        local = new LocalVote(false, "3-b", true);
        assertThat(keeper.status()).as("a joining server has no vote yet").isEqualTo(VoteStatus.MISSING);
        known = voters("1-a", "2-a", "3-b");
        outcome.complete(ChangeVotersResponse.getDefaultInstance());
        pollFor(60);

        assertThat(keeper.status()).isEqualTo(VoteStatus.OK);
        assertThat(lists).isOne();
    }

    @Test
    void shouldRetryWithBackoff() {
        outcome = CompletableFuture.failedFuture(new IllegalStateException("the Raft port is closed"));

        pollFor(600);

        assertThat(changes).hasSizeBetween(20, 25);
    }

    @Test
    void shouldNotReplaceAVoterThatResponds() {
        listed = listing("3-a", true);

        pollFor(60);

        assertThat(changes).isEmpty();
        assertThat(keeper.status()).isEqualTo(VoteStatus.MISSING);
    }

    @Test
    void shouldNotAddItselfAfterItWasRemovedFromTheVoters() {
        listed = listing("4-a", false);
        pollFor(60);
        known = voters("1-a", "2-a", "4-a");

        assertThat(changes).isEmpty();
        assertThat(keeper.status()).isEqualTo(VoteStatus.OK);
    }

    @Test
    void shouldNotReplaceAVoterThatIsStillStarting() {
        local = new LocalVote(true, "", false);

        pollFor(60);

        assertThat(changes).isEmpty();
    }

    @Test
    void shouldReportAnUnreachableVoterWithoutReplacingIt() {
        local = new LocalVote(false, "3-a", false);
        pollFor(60);

        assertThat(keeper.status()).isEqualTo(VoteStatus.UNREACHABLE);
        assertThat(changes).isEmpty();

        local = new LocalVote(false, "3-a", true);
        assertThat(keeper.status()).isEqualTo(VoteStatus.OK);
    }

    @Test
    void shouldNotBlameItselfWhenThereIsNoLeader() {
        local = new LocalVote(false, "3-a", false);
        listed = CompletableFuture.failedFuture(new IllegalStateException("no quorum"));

        pollFor(60);

        assertThat(keeper.status()).isEqualTo(VoteStatus.UNCONFIRMED);
    }

    private void pollFor(int seconds) {
        for (int step = 0; step < 4 * seconds; step++) {
            keeper.poll();
            nowMillis += 250;
        }
    }

    private static VoterSet voters(String... peerIds) {
        return new VoterSet(
                1,
                Stream.of(peerIds)
                        .map(id -> new VoterPeer(id, new Voter(broker(id), "127.0.0.1", 1, 2)))
                        .toList());
    }

    /** Voters 1 and 2 are live. */
    private static CompletableFuture<DescribeVotersResponse> listing(String third, boolean live) {
        return CompletableFuture.completedFuture(DescribeVotersResponse.newBuilder()
                .addVoters(info("1-a", true))
                .addVoters(info("2-a", true))
                .addVoters(info(third, live))
                .build());
    }

    private static VoterInfo info(String peerId, boolean live) {
        return VoterInfo.newBuilder()
                .setBrokerId(broker(peerId))
                .setPeerId(peerId)
                .setLive(live)
                .build();
    }

    private static int broker(String peerId) {
        return Integer.parseInt(peerId.substring(0, 1));
    }

    private final class Leader implements VoterRequests {
        @Override
        public CompletableFuture<DescribeVotersResponse> list() {
            lists++;
            return listed;
        }

        @Override
        public CompletableFuture<ChangeVotersResponse> change(ChangeVotersRequest request) {
            changes.add(request);
            return outcome;
        }
    }
}

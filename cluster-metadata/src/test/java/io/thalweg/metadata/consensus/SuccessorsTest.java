package io.thalweg.metadata.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.AccessFixture;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation.Cause;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.model.VoterPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Broker 1 leads, and has committed index 10. */
final class SuccessorsTest {
    private final ClusterFixture cluster = AccessFixture.withBrokers(3, FeatureLevel.DEMOTION);

    @Test
    void shouldNotCountTheLeaderTowardsTheMajority() {
        assertThat(followers(1).majorityIndex()).isEqualTo(-1);
        assertThat(followers(3, 9).majorityIndex()).isEqualTo(-1);
        assertThat(followers(3, 9, 7).majorityIndex()).isEqualTo(7);
        assertThat(followers(5, 9, 1, 7, 8).majorityIndex()).isEqualTo(7);
    }

    @Test
    void shouldReplaceADegradedLeaderOnlyByAHealthyVoterThatHasCaughtUp() {
        assertThat(successor(10, 10)).isEmpty();
        degrade(1, Cause.OPERATOR);
        assertThat(successor(9, 9)).isEmpty();
        assertThat(successor(10, 9)).contains(2);
        degrade(2, Cause.OPERATOR);
        assertThat(successor(11, 10)).contains(3);
        cluster.fence(3);
        assertThat(successor(11, 10)).isEmpty();
    }

    @Test
    void shouldKeepALeaderWhoseSlowDiskEveryMajorityNeeds() {
        degrade(1, Cause.SLOW_DISK);

        assertThat(successor(10)).isEmpty();
        assertThat(successor(10, 11)).contains(3);
    }

    @Test
    void shouldPreferAHealthySuccessorOfASlowLeaderButAcceptAny() {
        Successors successors = followers(3, 11, 10);
        degrade(2, Cause.OPERATOR);
        assertThat(successors.ofSlowLeader(cluster.image()).map(VoterPeer::brokerId))
                .contains(3);
        cluster.fence(3);
        assertThat(successors.ofSlowLeader(cluster.image()).map(VoterPeer::brokerId))
                .contains(2);
    }

    private void degrade(int id, Cause cause) {
        cluster.accept(new Command.DegradeBroker(
                new BrokerId(id), cause, "", cluster.image().index()));
    }

    private Optional<Integer> successor(long... matched) {
        return followers(3, matched)
                .ofDegradedLeader(cluster.image(), new BrokerId(1), 10)
                .map(VoterPeer::brokerId);
    }

    private static Successors followers(int voters, long... matched) {
        List<Successors.Follower> followers = new ArrayList<>();
        for (long index : matched) {
            Voter voter = new Voter(followers.size() + 2, "localhost", 1, 2);
            followers.add(new Successors.Follower(RaftVoter.firstPeer(voter, new UUID(1, 1)), index));
        }
        return new Successors(followers, voters);
    }
}

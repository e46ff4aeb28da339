package io.thalweg.metadata.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.harness.Slow;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.quorum.PortProbe;
import io.thalweg.metadata.quorum.ProposalOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three voters that keep their first leader through all tests. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
final class StableLeaderTest {
    private static final Command TICK = new Command.Tick(1_000, List.of());

    private RaftVoters voters;
    private int leader;
    private long term;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        voters = RaftVoters.patient(directory, 3, 3);
        leader = voters.leader();
        term = voters.voter(leader).leadership().term();
    }

    @AfterAll
    void stop() {
        voters.close();
    }

    @Test
    void shouldApplyOnEveryVoterWhatTheLeaderAccepted() {
        ProposalOutcome.Applied applied = voters.apply(TICK);

        voters.awaitEqualImages(applied.index());
        assertThat(voters.voter(1).applied().image().timeMillis()).isEqualTo(1_000);
        assertThat(voters.fatal).isEmpty();
    }

    @Test
    void shouldFollowALeaderThatListensWhateverIsSuspected() {
        for (PortProbe.Answer answer : List.of(PortProbe.Answer.LISTENING, PortProbe.Answer.UNKNOWN)) {
            CompletableFuture<PortProbe.Answer> told = new CompletableFuture<>();
            voters.voter(voters.follower()).suspectLeader(endpoint -> told);
            told.complete(answer);
        }

        assertThat(voters.apply(TICK).reply().accepted()).isTrue();
        assertThat(voters.leader()).isEqualTo(leader);
        assertThat(voters.voter(leader).leadership().term()).isEqualTo(term);
    }

    /** Each voter asks the others for a pre-vote after the start. */
    @Test
    void shouldKeepItsLeaderWhileTheOthersRehearse() {
        await().during(2, TimeUnit.SECONDS)
                .atMost(RaftVoters.LIMIT)
                .until(() -> voters.all().stream()
                        .allMatch(voter -> voter.leadership().term() == term));

        assertThat(voters.leaderNow()).isEqualTo(leader);
    }

    @Test
    void shouldKeepItsLeaderThroughOversizedAndUndecodableCommands() {
        RaftVoter voter = voters.voter(leader);

        ProposalOutcome oversized =
                voter.submitBytes(new byte[RaftTuning.MAX_COMMAND_BYTES + 1]).join();
        ProposalOutcome undecodable = voter.submitBytes(new byte[] {-1, -1, -1}).join();
        ProposalOutcome large = voter.submit(TestCommands.ofSize(2 << 20)).join();

        assertThat(oversized).isInstanceOf(ProposalOutcome.Unknown.class);
        assertThat(undecodable).isInstanceOf(ProposalOutcome.Unknown.class);
        assertThat(large).isInstanceOf(ProposalOutcome.TooLarge.class);
        assertThat(voter.leadership().leading()).isTrue();
        assertThat(voter.leadership().term()).isEqualTo(term);
        voters.awaitEqualImages(voters.apply(TICK).index());
        assertThat(voters.fatal).isEmpty();
    }
}

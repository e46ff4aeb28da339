package io.thalweg.metadata.quorum;

import static io.thalweg.metadata.quorum.DigestVote.CONFIRMED;
import static io.thalweg.metadata.quorum.DigestVote.DISPUTED;
import static io.thalweg.metadata.quorum.DigestVote.UNKNOWN;
import static io.thalweg.metadata.quorum.ImageStanding.PATIENCE_CHECKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.quorum.ImageStanding.Action;
import org.junit.jupiter.api.Test;

final class ImageStandingTest {
    private final ImageStanding standing = new ImageStanding();

    @Test
    void shouldStandBackUntilConfirmedIfItsStartIsDisputed() {
        for (int index = 1; index <= 2 * PATIENCE_CHECKS; index++) {
            assertThat(after(DISPUTED, index, false)).isEqualTo(Action.STAND_BACK);
        }

        assertThat(after(CONFIRMED, 100, false)).isEqualTo(Action.CONTINUE);
        assertThat(after(DISPUTED, 101, false)).isEqualTo(Action.CONTINUE);
    }

    @Test
    void shouldContinueInADisputeAfterWorkingAmongOlderVoters() {
        for (int index = 1; index <= PATIENCE_CHECKS; index++) {
            after(UNKNOWN, index, false);
        }

        assertThat(after(DISPUTED, 100, false)).isEqualTo(Action.CONTINUE);
    }

    @Test
    void shouldNotBeEstablishedByWaitingWithoutAQuorum() {
        for (int check = 0; check < 2 * PATIENCE_CHECKS; check++) {
            after(UNKNOWN, 7, false);
        }

        assertThat(after(DISPUTED, 8, false)).isEqualTo(Action.STAND_BACK);
    }

    @Test
    void shouldHaltIfItKeepsDifferingFromALoggedDigest() {
        after(CONFIRMED, 1, false);
        for (int check = 1; check < PATIENCE_CHECKS; check++) {
            assertThat(after(UNKNOWN, 2, true)).isEqualTo(Action.STAND_BACK);
        }

        assertThat(after(UNKNOWN, 2, true)).isEqualTo(Action.HALT);
    }

    private Action after(DigestVote vote, long index, boolean againstLeader) {
        return standing.after(new ImageCheck(vote, new Command.Digest(index, 0)), againstLeader);
    }
}

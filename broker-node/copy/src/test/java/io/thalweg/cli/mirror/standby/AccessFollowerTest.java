package io.thalweg.cli.mirror.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.AccessSync.Round;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.client.api.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class AccessFollowerTest {
    @Test
    void shouldReportARejectionOnceAndKeepTrying() {
        List<String> notes = new ArrayList<>();
        List<Round> rounds = new ArrayList<>();
        Consumer<Round> sync = kind -> {
            rounds.add(kind);
            if (rounds.size() < 3) {
                throw RetryNotes.Side.SOURCE.failure(ErrorReason.FORBIDDEN, "not a super user");
            }
        };

        try (var follower = new AccessFollower(sync, new RetryNotes(notes::add, () -> 0), notes::add)) {
            for (int round = 0; round < 4; round++) {
                follower.round();
            }
        }

        assertThat(rounds).containsExactly(Round.QUICK, Round.FIRST, Round.FIRST, Round.QUICK);
        assertThat(notes)
                .satisfiesExactly(
                        note -> assertThat(note).endsWith("in the source: not a super user"),
                        note -> assertThat(note).isEqualTo("access is followed again"));
    }
}

package io.thalweg.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.RetryNotes.Side;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RetryNotesTest {
    private final List<String> printed = new ArrayList<>();
    private Duration now = Duration.ofDays(-1);
    private final RetryNotes notes = new RetryNotes(printed::add, () -> now.toNanos());

    @Test
    void shouldReportTheFirstFailureAndThenOneInFifteenSeconds() {
        for (int second = 0; second < 31; second++) {
            fail(Side.SOURCE, "log", "at " + second);
            now = now.plusSeconds(1);
        }

        assertThat(printed)
                .containsExactly(
                        "the source is failing; retrying: NOT_LEADER: at 0",
                        "the source is failing; retrying: NOT_LEADER: at 15",
                        "the source is failing; retrying: NOT_LEADER: at 30");
    }

    @Test
    void shouldReportARecoveryWhenAllFailedWorkOfThatSideHasSucceeded() {
        fail(Side.TARGET, "a", "first");
        fail(Side.TARGET, "b", "second");
        fail(Side.SOURCE, "c", "third");
        notes.succeeded("a");
        now = now.plusSeconds(7);
        notes.succeeded("b");
        // A side that flaps prints no more than one that stays away.
        fail(Side.TARGET, "a", "again");
        notes.succeeded("a");

        assertThat(printed)
                .containsExactly(
                        "the target is failing; retrying: NOT_LEADER: first",
                        "the source is failing; retrying: NOT_LEADER: third",
                        "the target has recovered after 7 s");
        assertThat(Side.values()).filteredOn(notes::isFailing).containsExactly(Side.SOURCE);
    }

    private void fail(Side side, String work, String message) {
        notes.failed(work, (RetriableException) side.failure(ErrorReason.NOT_LEADER, message));
    }
}

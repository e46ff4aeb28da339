package io.thalweg.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RetryNotesTest {

    private Duration now = Duration.ofDays(-1);

    @Test
    void shouldReportTheFirstFailureAndThenOneInFifteenSeconds() {
        List<String> printed = new ArrayList<>();
        var notes = new RetryNotes(printed::add, () -> now.toNanos());

        for (int second = 0; second < 31; second++) {
            notes.report((RetriableException) ThalwegException.of(ErrorReason.NOT_LEADER, "at " + second));
            now = now.plusSeconds(1);
        }

        assertThat(printed)
                .containsExactly(
                        "retrying: NOT_LEADER: at 0", "retrying: NOT_LEADER: at 15", "retrying: NOT_LEADER: at 30");
    }
}

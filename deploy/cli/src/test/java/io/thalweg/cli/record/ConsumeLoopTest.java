package io.thalweg.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConsumeLoopTest {
    @Test
    void shouldRecognizeLostPartitionsAlsoAfterAnAttemptThatTimedOut() {
        var lost = ThalwegException.of(ErrorReason.UNKNOWN_MEMBER, "the session ended");
        var retried = ThalwegException.of(ErrorReason.TIMED_OUT, "may have succeeded", Map.of(), lost);
        var unanswered = ThalwegException.of(ErrorReason.TIMED_OUT, "no response");

        assertThat(ConsumeLoop.partitionsMoved(lost)).isTrue();
        assertThat(ConsumeLoop.partitionsMoved(retried)).isTrue();
        assertThat(ConsumeLoop.partitionsMoved(unanswered)).isFalse();
    }
}

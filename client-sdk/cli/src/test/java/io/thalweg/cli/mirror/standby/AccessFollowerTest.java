package io.thalweg.cli.mirror.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.AccessSync.Round;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.client.api.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class AccessFollowerTest {
    @Test
    void shouldReportARejectionOnceAndKeepTrying() {
        List<String> notes = new ArrayList<>();
        var calls = new AtomicInteger();
        Consumer<Round> sync = kind -> {
            if (calls.incrementAndGet() < 3) {
                throw RetryNotes.Side.SOURCE.failure(ErrorReason.FORBIDDEN, "not a super user");
            }
        };

        try (var follower = new AccessFollower(sync, new RetryNotes(notes::add, () -> 0), notes::add)) {
            for (int round = 0; round < 4; round++) {
                follower.round();
            }
        }

        assertThat(notes)
                .satisfiesExactly(
                        note -> assertThat(note).endsWith("in the source: not a super user"),
                        note -> assertThat(note).isEqualTo("access is followed again"));
    }
}

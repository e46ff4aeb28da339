package io.thalweg.metadata.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SilentVotersTest {

    private final SilentVoters voters = new SilentVoters(900);

    @Test
    void shouldNameOnlyWhoWasNotHeardForAWhile() {
        Map<String, Long> silent = Map.of("1", 0L, "2", SilentVoters.SILENT_MILLIS, "3", Long.MAX_VALUE);

        assertThat(voters.due(silent, 10)).containsExactly("2", "3");
    }

    @Test
    void shouldConnectAnewEverMoreSeldomWhileNothingIsHeard() {
        List<Long> renewals = new ArrayList<>();
        for (long now = 0; now < 400_000; now += 250) {
            for (String name : voters.due(Map.of("2", Long.MAX_VALUE), now)) {
                voters.renewed(name, now);
                renewals.add(now);
            }
        }

        assertThat(renewals).startsWith(0L, 3_000L, 9_000L, 21_000L).hasSizeLessThan(13);
        assertThat(renewals.get(renewals.size() - 1) - renewals.get(renewals.size() - 2))
                .isEqualTo(SilentVoters.PAUSE_MILLIS.max());
    }

    @Test
    void shouldBeginAnewOnceAVoterWasHeard() {
        voters.renewed("2", 0);
        voters.renewed("2", 0);

        assertThat(voters.due(Map.of("2", Long.MAX_VALUE), 5_000)).isEmpty();
        voters.due(Map.of("2", 10L), 5_100);

        assertThat(voters.due(Map.of("2", SilentVoters.SILENT_MILLIS), 5_200)).containsExactly("2");
    }

    @Test
    void shouldKeepAConnectionBetweenRareHeartbeats() {
        SilentVoters patient = new SilentVoters(15_000);

        assertThat(patient.due(Map.of("2-a", 15_100L, "3-b", 17_000L), 0)).containsExactly("3-b");
    }
}

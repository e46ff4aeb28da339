package io.thalweg.cli.quota;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.admin.FeatureLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuotaListTest {
    @ParameterizedTest
    @CsvSource({"*, 1000, 3, 1", "*, 1000, 4, 0", "*, 0, 3, 0", "ann, 1000, 3, 0"})
    void shouldNoteOnlyADefaultRateThatExemptsAnonymousClients(String user, long rate, int level, int expected) {
        List<String> notes = new ArrayList<>();

        QuotaList.noteExemption(
                List.of(Quota.of(user).fetchBytesPerSecond(rate)),
                () -> completedFuture(new FeatureLevels(level, new TreeMap<>())),
                notes::add);

        assertThat(notes).hasSize(expected).allMatch(note -> note.contains("quota set ANONYMOUS"));
    }
}

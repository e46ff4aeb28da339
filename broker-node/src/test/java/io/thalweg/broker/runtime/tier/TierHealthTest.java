package io.thalweg.broker.runtime.tier;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TierHealthTest {

    private static final long MIB = 1 << 20;

    @Test
    void shouldIgnoreOneFailedRequestAndACatalogThatIsBeingWritten() {
        assertThat(new TierHealth(new UploadFigures(MIB, 1_000, "503"), "", "", 2_000).warnings(MIB, MIB))
                .isEmpty();
    }

    @Test
    void shouldForecastAFullDiskOnlyWhileItFills() {
        var health = new TierHealth(new UploadFigures(70 * MIB, 90_000, "access denied"), "", "", 0);

        assertThat(health.warnings(900 * MIB, 20 * MIB))
                .containsExactly("uploads to the bucket have failed for 90 s (70 MiB are waiting; the disk has 900 MiB"
                        + " free, enough for about 45 min): access denied");
        assertThat(health.warnings(900 * MIB, MIB)).singleElement().asString().contains("about 15 h");
        assertThat(health.warnings(900 * MIB, 0)).singleElement().asString().doesNotContain("enough");
    }

    @Test
    void shouldReportEachConditionWithItsCause() {
        assertThat(new TierHealth(UploadFigures.NONE, "no such key", "access denied", 61_000).warnings(MIB, 0))
                .satisfiesExactly(
                        read -> assertThat(read).endsWith("no such key"),
                        sweep -> assertThat(sweep).endsWith("access denied"),
                        catalog -> assertThat(catalog).contains("61 s overdue"));
    }
}

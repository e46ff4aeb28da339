package io.thalweg.benchmark.regression;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.benchmark.load.Metric;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RegressionTest {

    @ParameterizedTest
    @CsvSource({
        "100, 100, true",
        "51, 199, true",
        "900, 10, true",
        "49, 100, false",
        "100, 201, false",
        "NaN, 100, false"
    })
    void shouldFailIfOneScenarioIsTwiceAsBadOrWasNotMeasured(double rate, double cpu, boolean passes) {
        Regression.Figures build = (scenario, metric) -> {
            double changed = metric == Metric.RECORDS_PER_SECOND ? rate : cpu;
            return scenario.equals("large-1kb-12p") ? changed : 100;
        };
        List<String> report = new ArrayList<>();

        assertThat(Regression.passes(build, (scenario, metric) -> 100, report::add))
                .isEqualTo(passes);

        assertThat(report).hasSameSizeAs(Regression.SCENARIOS);
        assertThat(report.get(2)).startsWith("large-1kb-12p").endsWith(passes ? "passed" : "FAILED");
    }
}

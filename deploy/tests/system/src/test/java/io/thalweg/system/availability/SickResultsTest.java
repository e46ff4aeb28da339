package io.thalweg.system.availability;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SickResultsTest {
    @Test
    void shouldMergeSystemsAndKeepTimeoutsAndWrongDiagnoses(@TempDir Path directory) throws IOException {
        SickResults kafka = new SickResults(directory.resolve("results"), "Kafka");
        SickResults thalweg = new SickResults(kafka.file(), "Thalweg");

        kafka.add("hung disk", "max", 9_000);
        DoubleStream.of(1_500, Double.POSITIVE_INFINITY, 1_200)
                .forEach(millis -> thalweg.add("hung disk", "max", millis));
        thalweg.add("all disks slow", "demotions", 0);
        thalweg.addDiagnosis("hung disk", true);
        thalweg.addDiagnosis("hung disk", false);

        assertThat(kafka.section()).contains("""
                | Situation | Figure | Thalweg | Kafka |
                |---|---|---:|---:|
                | hung disk | max | 1,500 (1,200–timeout) [3] | 9,000 [1] |
                | all disks slow | demotions | 0 [1] | – |
                """, "1 of 2 tries", "exceptions: hung disk.");
    }
}

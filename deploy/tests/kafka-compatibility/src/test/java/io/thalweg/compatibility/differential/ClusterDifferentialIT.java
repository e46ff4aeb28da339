package io.thalweg.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/**
 * Compares three Kafka nodes with three Thalweg brokers, by the rules of {@link DifferentialIT}: the responses of
 * followers and of brokers that are not the coordinator, reassignments, and then the same clusters with a broker down.
 * The scenarios and the further intended differences are in {@code differential/cluster}.
 */
@ReleaseOnly("runs Kafka, which is an outside program")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClusterDifferentialIT {
    private final Differences differences = new Differences(read("cluster/intended-differences.yaml"));
    private Comparison clusters;

    @BeforeAll
    void start() throws IOException, GeneralSecurityException {
        differences.tolerate(new Differences(read("intended-differences.yaml")));
        clusters = new Comparison(3, differences);
    }

    @AfterAll
    void stop() {
        clusters.close();
    }

    @TestFactory
    Stream<DynamicTest> shouldRespondAsKafkaDoes() {
        Stream<DynamicTest> scenarios = Stream.of("cluster/healthy.yaml", "cluster/broker-down.yaml")
                .flatMap(file -> read(file).propertyStream())
                .map(scenario -> dynamicTest(scenario.getKey(), () -> {
                    clusters.run(Scenario.of(scenario.getValue(), Set.of()), 0);
                    clusters.assertAlike("cluster-" + scenario.getKey());
                }));
        return Stream.concat(
                scenarios,
                Stream.of(dynamicTest(
                        "every listed difference still exists",
                        () -> assertThat(differences.disappeared())
                                .as("entries to remove from cluster/intended-differences.yaml")
                                .isEmpty())));
    }

    private static JsonNode read(String file) {
        return Scenario.readYaml(Scenario.DIRECTORY.resolve(file));
    }
}

package io.thalweg.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.thalweg.compatibility.differential.ScenarioRun.Exchange;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/**
 * Runs the scenarios of every API that Thalweg advertises on Kafka and on Thalweg, in every version that both support.
 * The responses must be equal except as {@code intended-differences.yaml} lists.
 *
 * <p>All response fields are compared, except for error messages, the order of arrays, and the values of generated IDs,
 * generations, ports, times and disk sizes. The test fails in these cases:
 *
 * <ul>
 *   <li>A difference is not in {@code intended-differences.yaml}, which gives the reason for each, or a listed
 *       difference is gone.
 *   <li>An advertised API has no scenario, or a version lacks a successful or an erroneous request.
 *   <li>The broker logs an error.
 * </ul>
 */
@ReleaseOnly("runs Kafka, which is an outside program")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DifferentialIT {
    /** A regular expression that selects APIs by name. */
    private static final String SELECTED = System.getProperty("differential.apis", ".*");

    /** In earlier versions, Kafka responds without an error, whatever the request contains and whoever sends it. */
    private static final Map<ApiKeys, Integer> FIRST_VERSION_WITH_ERRORS = Map.of(
            ApiKeys.API_VERSIONS,
            3,
            ApiKeys.DESCRIBE_CLUSTER,
            1,
            ApiKeys.DESCRIBE_LOG_DIRS,
            3,
            ApiKeys.LIST_TRANSACTIONS,
            2,
            ApiKeys.LIST_GROUPS,
            Integer.MAX_VALUE);

    private final Differences differences =
            new Differences(Scenario.readYaml(Scenario.DIRECTORY.resolve("intended-differences.yaml")));
    private Comparison servers;

    @BeforeAll
    void start() throws IOException, GeneralSecurityException {
        servers = new Comparison(1, differences);
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    @TestFactory
    Stream<DynamicTest> shouldRespondAsKafkaDoes() {
        Map<ApiKeys, Versions> common = servers.common();
        List<DynamicTest> tests = new ArrayList<>();
        common.forEach((api, versions) -> {
            if (api.name.matches(SELECTED)) {
                tests.add(dynamicTest(api.name, () -> compare(api, versions)));
            }
        });
        if (tests.size() == common.size()) {
            tests.add(dynamicTest(
                    "every listed difference still exists",
                    () -> assertThat(differences.disappeared())
                            .as("entries to remove from intended-differences.yaml")
                            .isEmpty()));
        }
        return tests.stream();
    }

    private void compare(ApiKeys api, Versions versions) {
        List<Scenario> scenarios = Scenario.of(api);
        assertThat(scenarios).as("scenarios in %s", Scenario.file(api)).isNotEmpty();
        List<Exchange> tested = new ArrayList<>();
        for (int version : versions.all()) {
            for (Scenario scenario : scenarios) {
                servers.run(scenario, version).stream()
                        .filter(each -> each.step().tested())
                        .forEach(tested::add);
            }
        }
        servers.assertAlike(api.name);
        assertCoverage(api, versions, tested);
    }

    /** Two servers also agree on a scenario whose requests are all mistyped, so this checks what Kafka responded. */
    private static void assertCoverage(ApiKeys api, Versions versions, List<Exchange> onKafka) {
        Set<Integer> succeeded = new HashSet<>();
        Set<Integer> failed = new HashSet<>();
        onKafka.forEach(each -> (hasError(each.response()) ? failed : succeeded).add(each.version()));
        assertThat(versions.all()).as("common versions of %s", api.name).isNotEmpty();
        for (int version : versions.all()) {
            assertThat(succeeded)
                    .as("versions of %s with a successful request", api.name)
                    .contains(version);
            if (version >= FIRST_VERSION_WITH_ERRORS.getOrDefault(api, 0)) {
                assertThat(failed)
                        .as("versions of %s with an erroneous request", api.name)
                        .contains(version);
            }
        }
    }

    private static boolean hasError(JsonNode response) {
        return Stream.of("errorCode", "partitionErrorCode")
                .flatMap(name -> response.findValuesAsString(name).stream())
                .anyMatch(code -> !code.equals("NONE"));
    }
}

package io.thalweg.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.thalweg.compatibility.differential.ScenarioRun.Exchange;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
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

    private static Server kafka;
    private static Server thalweg;

    private final Differences differences =
            new Differences(Scenario.readYaml(Scenario.DIRECTORY.resolve("intended-differences.yaml")));
    private final Map<ApiKeys, Versions> common = new EnumMap<>(ApiKeys.class);
    private int runs;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        kafka = new KafkaServer();
        thalweg = new ThalwegServer();
        kafka.createGuest();
        thalweg.createGuest();
    }

    @AfterAll
    static void stop() {
        kafka.close();
        thalweg.close();
    }

    @TestFactory
    Stream<DynamicTest> shouldRespondAsKafkaDoes() {
        Map<ApiKeys, Versions> ofKafka = kafka.advertisedApis();
        thalweg.advertisedApis().forEach((api, versions) -> {
            // Both servers advertise Produce from version 0, but neither they nor the library support it.
            Versions ofLibrary = new Versions(api.oldestVersion(), api.latestVersion());
            common.put(api, versions.intersect(ofLibrary).intersect(ofKafka.getOrDefault(api, new Versions(0, -1))));
        });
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
        Set<String> unintended = new LinkedHashSet<>();
        List<Exchange> tested = new ArrayList<>();
        StringBuilder transcript = new StringBuilder();
        for (int version : versions.all()) {
            for (Scenario scenario : scenarios) {
                int run = ++runs;
                var onKafka =
                        CompletableFuture.supplyAsync(() -> new ScenarioRun(kafka, common, version, run).run(scenario));
                List<Exchange> actual;
                try {
                    actual = new ScenarioRun(thalweg, common, version, run).run(scenario);
                } finally {
                    onKafka.join();
                }
                unintended.addAll(compare(onKafka.join(), actual, transcript));
                onKafka.join().stream().filter(each -> each.step().tested()).forEach(tested::add);
            }
        }
        Scratch.write("differential-" + api.name + ".txt", transcript.toString());
        assertThat(unintended)
                .withFailMessage(() -> "unintended differences (Kafka -> Thalweg):\n" + String.join("\n", unintended))
                .isEmpty();
        assertCoverage(api, versions, tested);
    }

    private List<String> compare(List<Exchange> onKafka, List<Exchange> onThalweg, StringBuilder transcript) {
        List<String> unintended = new ArrayList<>();
        for (int i = 0; i < onKafka.size(); i++) {
            Exchange expected = onKafka.get(i);
            JsonNode actual = onThalweg.get(i).response();
            String step = "%s v%d | %s"
                    .formatted(
                            expected.step().api().name,
                            expected.version(),
                            expected.step().title());
            transcript.append("%s\n  Kafka   %s\n  Thalweg %s\n".formatted(step, expected.response(), actual));
            unintended.addAll(differences.unintended(step, expected.response(), actual));
        }
        return unintended;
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

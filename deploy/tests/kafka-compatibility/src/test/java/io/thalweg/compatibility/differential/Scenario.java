package io.thalweg.compatibility.differential;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * A sequence of requests that tests one API.
 *
 * <p>To add an API, write {@code src/test/resources/differential/apis/API.yaml}. The file is a list of scenarios. Each
 * maps step titles to requests, with the field names of Kafka's message definitions:
 *
 * <pre>
 * - given: [topic, coordinator]
 *   commit:
 *     OffsetCommit: {groupId: $g, topics: [{name: $t, partitions: [{committedOffset: 7}]}]}
 *   without permission:
 *     as: guest
 *     OffsetCommit: {groupId: $g, topics: [{name: $t, partitions: [{committedOffset: 8}]}]}
 * </pre>
 *
 * <p>Requests of other APIs use the newest version. A field that a version lacks is omitted. {@code $x} is a saved
 * value, or else a name that is unique to the run.
 *
 * <ul>
 *   <li>{@code given}: includes steps from {@code fixtures.yaml}.
 *   <li>{@code versions: 4+}: runs the step only for these versions of the tested API.
 *   <li>{@code as: guest}, {@code as: nobody}: sends it as a user without ACLs, or before authentication, instead of as
 *       a super user.
 *   <li>{@code on: second}: sends it on another connection.
 *   <li>{@code save: {m: memberId}}: saves a response field as {@code $m}.
 *   <li>{@code until: {errorCode: NONE}}: repeats the request until the response has this value.
 *   <li>{@code response: later}, {@code response: none}: reads the response at the connection's next use or the
 *       scenario's end, or not at all.
 *   <li>{@code version: 3}, {@code version: each}: sends it in this version, or once in each version.
 *   <li>{@code ignore: [nodeId]}: does not compare these fields, whose values a cluster chooses freely.
 *   <li>{@code to: 2}, {@code to: $n+1}: sends it to this broker instead of broker 1. The first follows the last.
 *   <li>{@code kill: 3}: first kills this broker, which stays down.
 * </ul>
 */
record Scenario(List<Step> steps) {
    static final Path DIRECTORY = Path.of("src/test/resources/differential");

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final Map<String, ApiKeys> APIS =
            Arrays.stream(ApiKeys.values()).collect(Collectors.toMap(api -> api.name, api -> api));
    private static final Set<String> OPTIONS =
            Set.of("versions", "as", "on", "save", "until", "response", "version", "ignore", "to", "kill");

    /**
     * One request.
     *
     * @param tested whether it is sent in each version of its API in turn; otherwise it is sent in the newest
     * @param definition the request under the name of its API, and the {@link #OPTIONS}
     */
    record Step(String title, ApiKeys api, boolean tested, JsonNode definition) {
        JsonNode request() {
            return definition.path(api.name);
        }

        /** The versions of the tested API in which the step is run. */
        Versions versions() {
            return Versions.parse(definition.path("versions").asString("0+"));
        }

        Step inVersion(int version) {
            return new Step(
                    title, api, tested, ((ObjectNode) definition).deepCopy().put("version", version));
        }

        String broker() {
            return definition.path("to").asString("1");
        }

        String user() {
            return definition.path("as").asString(Server.ADMIN);
        }

        /** Steps with the same user, broker and connection name share a connection. */
        String connection() {
            return user() + " " + broker() + " " + definition.path("on").asString("");
        }

        /** Whether the response is read when the connection is needed again, or at the end of the scenario. */
        boolean isDeferred() {
            return definition.path("response").asString("").equals("later");
        }

        boolean hasResponse() {
            return !definition.path("response").asString("").equals("none");
        }
    }

    static JsonNode readYaml(Path file) {
        return YAML.readTree(file);
    }

    static Path file(ApiKeys api) {
        return DIRECTORY.resolve("apis/" + api.name + ".yaml");
    }

    /** Returns the scenarios of an API; none if it has no file. */
    static List<Scenario> of(ApiKeys api) {
        if (!Files.exists(file(api))) {
            return List.of();
        }
        return readYaml(file(api))
                .valueStream()
                .map(scenario -> of(scenario, Set.of(api)))
                .toList();
    }

    static Scenario of(JsonNode scenario, Set<ApiKeys> tested) {
        JsonNode fixtures = readYaml(DIRECTORY.resolve("fixtures.yaml"));
        List<Step> steps = new ArrayList<>();
        for (Map.Entry<String, JsonNode> step : scenario.properties()) {
            if (step.getKey().equals("given")) {
                step.getValue()
                        .forEach(name -> fixtures.required(name.asString())
                                .forEachEntry((title, body) -> steps.add(step(title, body, Set.of()))));
            } else {
                steps.add(step(step.getKey(), step.getValue(), tested));
            }
        }
        return new Scenario(steps);
    }

    private static Step step(String title, JsonNode definition, Set<ApiKeys> tested) {
        List<String> others = definition.propertyNames().stream()
                .filter(name -> !OPTIONS.contains(name))
                .toList();
        ApiKeys api = others.size() == 1 ? APIS.get(others.get(0)) : null;
        if (api == null) {
            throw new IllegalArgumentException("step '" + title + "' must name exactly one API, but has " + others);
        }
        return new Step(title, api, tested.contains(api), definition);
    }
}

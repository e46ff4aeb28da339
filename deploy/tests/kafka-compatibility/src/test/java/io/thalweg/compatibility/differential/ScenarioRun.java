package io.thalweg.compatibility.differential;

import io.thalweg.compatibility.differential.Scenario.Step;
import io.thalweg.system.chaos.cluster.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Runs a scenario once on one server, and collects the responses. */
final class ScenarioRun {
    private static final Duration UNTIL_LIMIT = Duration.ofSeconds(30);

    /** A step with the version in which it was sent, and its response as {@link ResponseView} shows it. */
    record Exchange(Step step, int version, JsonNode response) {}

    private final Server server;
    private final Map<ApiKeys, Versions> common;
    private final int testedVersion;
    private final Variables variables;
    private final Map<String, Connection> connections = new HashMap<>();
    private final Map<String, Step> deferred = new LinkedHashMap<>();
    private final List<Exchange> exchanges = new ArrayList<>();

    /**
     * @param common the versions that both servers support
     * @param run a number that no other run on this server has
     */
    ScenarioRun(Server server, Map<ApiKeys, Versions> common, int testedVersion, int run) {
        this.server = server;
        this.common = common;
        this.testedVersion = testedVersion;
        this.variables = new Variables(run);
    }

    /** Returns the responses so far, also after a failure. */
    List<Exchange> exchanges() {
        return exchanges;
    }

    void run(Scenario scenario) {
        try {
            for (Step step : scenario.steps()) {
                if (step.definition().has("kill")) {
                    server.kill(step.definition().path("kill").asInt());
                }
                if (step.versions().contains(testedVersion)) {
                    Arrays.stream(versions(step)).mapToObj(step::inVersion).forEach(this::run);
                }
            }
            List.copyOf(deferred.keySet()).forEach(this::completeDeferred);
        } finally {
            connections.values().forEach(Connection::close);
            if (scenario.steps().stream().anyMatch(step -> step.api() == ApiKeys.CREATE_ACLS)) {
                server.deleteGuestAcls();
            }
        }
    }

    private void run(Step step) {
        completeDeferred(step.connection());
        send(step);
        if (step.isDeferred()) {
            deferred.put(step.connection(), step);
        } else if (step.hasResponse()) {
            complete(step);
        }
    }

    private void completeDeferred(String connection) {
        Step step = deferred.remove(connection);
        if (step != null) {
            complete(step);
        }
    }

    private void complete(Step step) {
        JsonNode[] response = {receive(step)};
        boolean reached = isFinal(step, response[0])
                || Patience.until(UNTIL_LIMIT, () -> {
                    send(step);
                    response[0] = receive(step);
                    return isFinal(step, response[0]);
                });
        if (!reached) {
            throw failure(step, "never met its condition", response[0]);
        }
        step.definition().path("save").forEachEntry((name, path) -> {
            JsonNode value = at(response[0], path.asString());
            if (!value.isString()) {
                throw failure(step, "has no " + path, response[0]);
            }
            variables.save(name, variables.actual(value.asString()));
        });
        step.definition()
                .path("ignore")
                .forEach(name -> response[0]
                        .findParents(name.asString())
                        .forEach(parent -> ((ObjectNode) parent).remove(name.asString())));
        exchanges.add(new Exchange(step, version(step), response[0]));
        if (step.api().forwardable) {
            server.awaitMetadata();
        }
    }

    private static boolean isFinal(Step step, JsonNode response) {
        return step.definition()
                .path("until")
                .propertyStream()
                .allMatch(condition -> at(response, condition.getKey())
                        .asString("")
                        .equals(condition.getValue().asString()));
    }

    /** @param path such as {@code topics[t].partitions[0].errorCode} */
    private static JsonNode at(JsonNode response, String path) {
        return response.at("/" + path.replace('.', '/'));
    }

    private void send(Step step) {
        ApiMessage request = new RequestBuilder(version(step), variables).build(step.api(), step.request());
        connections
                .computeIfAbsent(step.connection(), name -> server.connect(step.user(), broker(step)))
                .send(request, version(step));
    }

    private JsonNode receive(Step step) {
        Connection connection = Objects.requireNonNull(connections.get(step.connection()));
        Optional<ApiMessage> response = connection.receive(step.api(), version(step));
        if (response.isEmpty()) {
            connections.remove(step.connection());
            connection.close();
            return JsonNodeFactory.instance.objectNode().put("errorCode", "DISCONNECTED");
        }
        return new ResponseView(version(step), variables).of(response.get());
    }

    private int broker(Step step) {
        return (Integer.parseInt(variables.expand(step.broker())) - 1) % server.size() + 1;
    }

    private int[] versions(Step step) {
        Versions supported = Objects.requireNonNull(common.get(step.api()), step.api().name);
        JsonNode named = step.definition().path("version");
        return named.asString("").equals("each")
                ? supported.all()
                : new int[] {named.asInt(step.tested() ? testedVersion : supported.newest())};
    }

    private static int version(Step step) {
        return step.definition().required("version").asInt();
    }

    private AssertionError failure(Step step, String problem, JsonNode response) {
        return new AssertionError("%s v%d | %s: the response of %s %s: %s"
                .formatted(
                        step.api().name,
                        version(step),
                        step.title(),
                        server.getClass().getSimpleName(),
                        problem,
                        response));
    }
}

package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.config.DevDefaults;
import io.thalweg.broker.config.ListenerSettings;
import io.thalweg.broker.config.ServerSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Each broker of the Compose files serves Kafka clients on the host and in other containers. */
final class ComposeFilesTest {

    @ParameterizedTest
    @CsvSource({"one-broker.yaml,false", "one-broker.yaml,true", "three-brokers.yaml,false", "three-brokers.yaml,true"})
    void shouldAdvertiseAReachableKafkaAddressInEachNetwork(String file, boolean registry) throws Exception {
        JsonNode project = new StrictYaml()
                .tree(Files.readString(Path.of("../compose", file))
                        .replaceAll("\\$\\{WITH_SCHEMA_REGISTRY:\\+(.*?)}", registry ? "$1" : ""));

        for (var service : project.get("services").properties()) {
            Map<String, String> environment = new HashMap<>();
            Stream.of(project.path("x-environment"), service.getValue().get("environment"))
                    .flatMap(node -> node.properties().stream())
                    .filter(variable -> !variable.getKey().equals("<<")
                            && !variable.getValue().isNull())
                    .forEach(variable -> environment.put(
                            variable.getKey(), variable.getValue().asString()));
            assertThat(environment).as("0.6.0 must start after a rollback").doesNotContainKey("THALWEG_UPGRADE");
            ServerSettings settings =
                    service.getValue().path("command").toString().contains("--dev")
                            ? new DevDefaults(new UUID(1, 1), Path.of("/data"), true)
                                    .load(null, environment, List.of(), warning -> {})
                            : ServerSettings.load(null, environment, List.of());
            ListenerSettings host =
                    settings.listeners().forKafkaClients().get(0).address();
            ListenerSettings internal =
                    settings.listeners().forKafkaClients().get(1).address();

            assertThat(service.getValue().get("ports").toString())
                    .contains(host.advertised() + ":" + host.bind().port());
            assertThat(settings.isExposed()).isFalse();
            assertThat(settings.listeners().registry() != null).isEqualTo(registry);
            assertThat(service.getValue().get("ports")).hasSize(3);
            assertThat(service.getValue().get("ports").get(2).asString())
                    .endsWith(registry ? "81:7480-7481" : "80:7480");
            assertThat(internal.bind()).hasToString("0.0.0.0:19092");
            assertThat(internal.advertised()).hasToString(service.getKey() + ":19092");
            int total = settings.listeners().mostConnections().client();
            assertThat(settings.listeners().maxConnections(host.name(), total)).isEqualTo(1_666);
        }
    }
}

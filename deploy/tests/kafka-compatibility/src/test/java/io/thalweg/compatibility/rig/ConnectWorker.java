package io.thalweg.compatibility.rig;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.FreePorts;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** A worker of Kafka Connect in distributed mode, and its REST interface. */
public final class ConnectWorker implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int CONFLICT = 409;

    private final HttpClient http = HttpClient.newHttpClient();
    private final String address = "127.0.0.1:" + FreePorts.find(1).get(0);
    private final Running process;

    /**
     * Starts it; it creates its three topics itself.
     *
     * @param group the workers that share their connectors
     * @param plugins further connectors, each a folder of jars
     */
    public ConnectWorker(Cluster cluster, String group, Path... plugins) {
        this(cluster, group, "", plugins);
    }

    /** @param furtherSettings lines of a properties file */
    public ConnectWorker(Cluster cluster, String group, String furtherSettings, Path... plugins) {
        Path settings = Scratch.write(
                "worker-" + address.replace(':', '-') + ".properties",
                """
                bootstrap.servers=%1$s
                group.id=%2$s
                listeners=http://%3$s
                config.storage.topic=%2$s-configs
                offset.storage.topic=%2$s-offsets
                offset.storage.partitions=3
                status.storage.topic=%2$s-status
                key.converter=org.apache.kafka.connect.storage.StringConverter
                value.converter=org.apache.kafka.connect.storage.StringConverter
                offset.flush.interval.ms=500
                scheduled.rebalance.max.delay.ms=0
                plugin.discovery=service_load
                """.formatted(cluster.bootstrap(), group, address) + furtherSettings);
        String classPath = Stream.concat(
                        Stream.of(Jars.folder("connect", Jars.version("kafka-connect.version"))), Stream.of(plugins))
                .map(folder -> folder + "/*")
                .collect(Collectors.joining(File.pathSeparator));
        process = Program.java(classPath, "org.apache.kafka.connect.cli.ConnectDistributed")
                .with(settings)
                .start();
    }

    public Running process() {
        return process;
    }

    public void awaitReady() {
        process.await("a healthy worker", () -> get("/health").contains("\"healthy\""));
    }

    /** Creates a connector, or changes it. */
    public void put(String connector, Map<String, String> settings) {
        HttpRequest request = request("/connectors/" + connector + "/config")
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(settings)))
                .build();
        process.await("the end of a rebalance", () -> {
            HttpResponse<String> answer = http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .join();
            assertThat(answer.statusCode()).as(answer.body()).isIn(200, 201, CONFLICT);
            return answer.statusCode() != CONFLICT;
        });
    }

    /** Whether the first task of the connector runs in this worker. */
    public boolean runs(String connector) {
        return get("/connectors/" + connector + "/tasks/0/status")
                .contains("\"state\":\"RUNNING\",\"worker_id\":\"" + address + "\"");
    }

    /** The body of the answer; empty while nobody listens. */
    public String get(String path) {
        return http.sendAsync(request(path).build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body)
                .exceptionally(problem -> "")
                .join();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + address + path)).timeout(Running.LIMIT);
    }

    @Override
    public void close() {
        process.close();
    }
}

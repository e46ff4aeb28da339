package io.thalweg.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Renders the chart with {@code helm template}, which needs no cluster. */
final class Helm {
    static final Path CHART = Overlays.DEPLOY.resolve("helm/thalweg");

    /** The option that renders the chart as an installation or Argo CD does. */
    static final String WITH_HOOKS = "--api-versions=batch/v1/Job";

    private static final Pattern CHOOSES_TLS = Pattern.compile("certManager|insecure=true");

    private Helm() {}

    /** Returns the objects of a release, including its hooks. Unless the options decide, it is like the base. */
    static List<JsonNode> render(String release, String... options) throws IOException, InterruptedException {
        return render(CHART, release, options);
    }

    static List<JsonNode> render(Path chart, String release, String... options)
            throws IOException, InterruptedException {
        StringBuilder given = new StringBuilder();
        for (String option : options) {
            given.append(
                    option.endsWith(".yaml") && !option.contains("=") ? Files.readString(Path.of(option)) : option);
        }
        Path values = Files.createTempFile("thalweg-values", ".yaml");
        Files.writeString(
                values,
                "clusterId: " + KubernetesManifests.CLUSTER_ID + "\nnetworkPolicy: {enabled: false}\n"
                        + (CHOOSES_TLS.matcher(given).find() ? "" : "tls: {secretName: thalweg-tls}"));
        String[] command = Stream.concat(
                        Stream.of("helm", "template", release, chart.toString(), "-f", values.toString()),
                        Stream.of(options))
                .toArray(String[]::new);
        try {
            return new StrictYaml().trees(Program.run(command).succeeded());
        } finally {
            Files.delete(values);
        }
    }
}

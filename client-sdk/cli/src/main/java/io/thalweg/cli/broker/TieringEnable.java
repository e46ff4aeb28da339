package io.thalweg.cli.broker;

import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.EnabledTiering;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code thalweg cluster tiering enable}. */
@Command(
        name = "enable",
        description = "Move older records to object storage. Each broker first tests the location with its own"
                + " credentials. The location cannot be changed later.")
final class TieringEnable implements Callable<Integer> {
    private final Terminal terminal;

    @Spec
    private @Nullable CommandSpec command;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "LOCATION",
            description = "s3://BUCKET[/PATH], or the absolute path of a directory that all brokers share")
    private String location = "";

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "the S3 server, as the brokers reach it (default: AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL,"
                    + " here or on the broker, or else AWS in the region)")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "NAME",
            description = "the bucket's region (default: AWS_REGION or AWS_DEFAULT_REGION, here or on the broker)")
    private @Nullable String region;

    TieringEnable(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("cluster-tiering")) {
            EnabledTiering tiering = cluster.await(client.admin()
                    .enableTiering(
                            location,
                            endpoint == null ? variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL") : endpoint,
                            region == null ? variable("AWS_REGION", "AWS_DEFAULT_REGION") : region));
            if (!output.json()) {
                tiering.warnings().forEach(terminal::note);
            }
            output.print(terminal, () -> json(tiering), () -> text(tiering));
        }
        return 0;
    }

    private String variable(String name, String fallback) {
        Map<String, String> environment =
                location.startsWith("s3://") ? Invocation.of(command).environment() : Map.of();
        String value = environment.getOrDefault(name, "");
        return value.isBlank() ? environment.getOrDefault(fallback, "") : value;
    }

    private static Object json(EnabledTiering tiering) {
        return Json.object(
                "location", tiering.location(),
                "endpoint", tiering.endpoint(),
                "tierId", tiering.tierId(),
                "changed", tiering.changed(),
                "warnings", tiering.warnings());
    }

    private static String text(EnabledTiering tiering) {
        return (tiering.changed() ? "enabled tiering to " : "tiering is already enabled to ") + tiering.location()
                + (tiering.endpoint().isEmpty() ? "" : " at " + tiering.endpoint()) + " (tier id " + tiering.tierId()
                + ")\n";
    }
}

package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.TierOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.TieringView;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.EnabledTiering;
import io.thalweg.client.api.admin.TieringState;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg cluster tiering enable}. */
@Command(
        name = "enable",
        description = "Move older records to object storage. Each broker first tests the location with its own"
                + " credentials. Tiering cannot be disabled later.")
final class TieringEnable implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "LOCATION", description = TierOptions.LOCATION)
    private String location = "";

    @Mixin
    private final TierOptions tier = new TierOptions();

    @Option(names = "--if-not-enabled", description = "skip the test if the tier is at this location, or moving to it")
    private boolean ifNotEnabled;

    TieringEnable(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("cluster-tiering")) {
            EnabledTiering tiering = enable(client.admin());
            if (!output.json()) {
                tiering.warnings().forEach(terminal::note);
            }
            output.print(terminal, () -> json(tiering), () -> text(tiering));
        }
        return 0;
    }

    private EnabledTiering enable(Admin admin) {
        String endpoint = tier.endpoint(location);
        TieringState state = ifNotEnabled ? TieringView.find(admin).orElse(null) : null;
        if (state != null
                && (isAt(state.location(), state.endpoint()) || isAt(state.nextLocation(), state.nextEndpoint()))) {
            return new EnabledTiering(state.location(), state.endpoint(), state.tierId(), false, List.of());
        }
        return cluster.await(admin.enableTiering(location, endpoint, tier.region(location)));
    }

    private boolean isAt(String place, String endpoint) {
        return !place.isEmpty()
                && List.of(place, place + "/").contains(location)
                && List.of(endpoint, "").contains(tier.endpoint(location));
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

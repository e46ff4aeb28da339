package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.TierOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.TieringView;
import io.thalweg.client.api.admin.TieringState;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg cluster tiering move}. */
@Command(
        name = "move",
        description = "Move the tier and its backups to another bucket or endpoint. The brokers copy the objects in the"
                + " background. The current location cancels a move.")
final class TieringMove implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "LOCATION", description = TierOptions.LOCATION)
    private String location = "";

    @Mixin
    private final TierOptions tier = new TierOptions();

    @Option(
            names = "--s3-env-prefix",
            paramLabel = "PREFIX",
            description = "with NEW_, brokers use NEW_AWS_ACCESS_KEY_ID and so on for the new location")
    private String envPrefix = "";

    @Option(names = "--wait", description = "return when the move has ended")
    private boolean await;

    TieringMove(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        try (var client = cluster.connect("cluster-tiering")) {
            TieringState before = cluster.await(client.admin().describeTiering());
            TieringState begun = cluster.await(
                    client.admin().moveTier(location, tier.endpoint(location), tier.region(location), envPrefix));
            if (!before.nextLocation().isEmpty() && !destination(before).equals(destination(begun))) {
                terminal.note("canceled the move to " + destination(before));
            }
            TieringState state = TieringView.await(
                    client.admin(),
                    terminal,
                    begun,
                    now -> !await || now.nextLocation().isEmpty());
            if (!destination(state).equals(destination(begun))) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "INVALID_REQUEST",
                        "the move was canceled, and the tier is at " + destination(state),
                        "keep that location");
            }
            output.print(
                    terminal,
                    () -> TieringView.json(state),
                    () -> state.nextLocation().isEmpty()
                            ? "the tier is at " + destination(state) + "\n"
                            : "moving the tier to " + destination(state)
                                    + "; keep the old location while `thalweg cluster tiering status` shows the move\n");
        }
        return 0;
    }

    private static String destination(TieringState state) {
        return Objects.requireNonNullElse(
                TieringView.movingTo(state), TieringView.name(state.location(), state.endpoint()));
    }
}

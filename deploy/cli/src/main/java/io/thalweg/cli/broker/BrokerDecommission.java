package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.DurationConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.partition.CopyWarnings;
import io.thalweg.cli.partition.MoveView;
import io.thalweg.cli.partition.PaceOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.reassignment.DecommissionProgress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg broker decommission}. */
@Command(
        name = "decommission",
        description = {
            "Permanently remove a broker from the cluster" + " after moving all its replicas to other brokers.",
            "Run it again to resume after an interruption. A" + " metadata voter must be removed from the voters first."
        })
final class BrokerDecommission implements Callable<Integer> {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Terminal terminal;
    private final Set<String> warned = new LinkedHashSet<>();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "ID", description = "the broker ID")
    private int id;

    @Option(names = "--dry-run", description = "show the planned moves without starting them")
    private boolean dryRun;

    @Mixin
    private final PaceOptions pace = new PaceOptions();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "how long to wait for the broker to be removed (default: no limit)")
    private @Nullable Duration wait;

    BrokerDecommission(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        pace.check(spec.commandLine());
        try (var client = cluster.connect("broker-decommission")) {
            Admin admin = client.admin();
            BrokerView.find(cluster.await(admin.describeCluster()), id);
            DecommissionProgress plan = refusing(() -> cluster.await(admin.planDecommission(id)), id);
            warn(plan.warnings());
            if (dryRun) {
                output.print(terminal, () -> json(id, plan, false), () -> text(id, plan));
            } else {
                decommission(admin, plan.replicasLeft());
                output.print(
                        terminal,
                        () -> json(id, plan, true),
                        () -> "broker " + id + " was removed from the cluster; "
                                + Amount.of(plan.replicasLeft(), "replica") + " moved\n");
            }
        }
        return 0;
    }

    private void decommission(Admin admin, int replicas) {
        long begin = System.nanoTime();
        if (pace.throttle() != null) {
            // For the moves under way. And a broker that knows no throttle refuses this, where a step would ignore it.
            cluster.await(admin.reassignBatch(pace.batch(List.of(), false)));
        }
        try (Progress progress = terminal.progress("decommission broker " + id, replicas)) {
            CopyWarnings copies = new CopyWarnings(admin, cluster);
            int left = replicas;
            for (DecommissionProgress step = step(admin); step != null && !step.removed(); step = step(admin)) {
                warn(step.warnings());
                warn(copies.ifDue());
                if (wait != null && System.nanoTime() - begin > wait.toNanos()) {
                    throw tooLong(step, wait);
                }
                // A call waits for progress itself; without any there is no hurry.
                if (step.replicasLeft() == left) {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
                left = step.replicasLeft();
                progress.to(replicas - left);
            }
        }
    }

    /** The next step; null if the broker is gone, which an answer that got lost may have said. */
    private @Nullable DecommissionProgress step(Admin admin) {
        long throttle = Objects.requireNonNullElse(pace.throttle(), 0L);
        try {
            return refusing(() -> cluster.await(admin.decommissionBroker(id, pace.parallel(), throttle)), id);
        } catch (ThalwegException e) {
            if (!e.outcomeUnknown()) {
                throw e;
            }
            boolean there =
                    cluster.await(admin.describeCluster()).brokers().stream().anyMatch(broker -> broker.id() == id);
            return there ? refusing(() -> cluster.await(admin.planDecommission(id)), id) : null;
        }
    }

    private static DecommissionProgress refusing(Supplier<DecommissionProgress> call, int id) {
        try {
            return call.get();
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.BROKER_IN_USE) {
                throw e;
            }
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    e.reason().name(),
                    String.valueOf(e.getMessage()),
                    "`thalweg cluster voters remove " + id + "`, or `thalweg cluster voters replace " + id
                            + " --with ID`; then run this again",
                    e.details());
        }
    }

    private CommandFailure tooLong(DecommissionProgress step, Duration longest) {
        return new CommandFailure(
                ExitCode.UNREACHABLE,
                "TIMED_OUT",
                "broker " + id + " still has " + step.replicasLeft() + " replicas after " + longest.toMillis() + " ms",
                "the broker keeps draining and started moves continue; run this command"
                        + " again to resume, or `thalweg partition reassignments` to see progress",
                Map.of(
                        "broker", Integer.toString(id),
                        "replicas", Integer.toString(step.replicasLeft()),
                        "moving", Integer.toString(step.moving())));
    }

    private void warn(List<String> warnings) {
        if (!output.json()) {
            warnings.stream().filter(warned::add).forEach(terminal::note);
        }
    }

    static Object json(int broker, DecommissionProgress plan, boolean removed) {
        return Json.object(
                "broker",
                broker,
                "removed",
                removed,
                "replicas",
                plan.replicasLeft(),
                "moving",
                plan.moving(),
                "moves",
                plan.moves().stream().map(MoveView::json).toList(),
                "warnings",
                plan.warnings());
    }

    static String text(int broker, DecommissionProgress plan) {
        String summary = "broker %d has %s; %d are being moved, %d would be moved\n"
                .formatted(
                        broker,
                        Amount.of(plan.replicasLeft(), "replica"),
                        plan.moving(),
                        plan.moves().size());
        return plan.moves().isEmpty() ? summary : MoveView.table(plan.moves()) + summary;
    }
}

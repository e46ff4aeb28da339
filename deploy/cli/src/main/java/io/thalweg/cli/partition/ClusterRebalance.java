package io.thalweg.cli.partition;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.DurationConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.reassignment.PartitionMove;
import io.thalweg.client.api.admin.reassignment.RebalancePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg cluster rebalance}. */
@Command(
        name = "rebalance",
        description = {
            "Spread replicas and leaders evenly over all brokers and racks.",
            "Returns when the cluster is balanced. Run it again to resume after an interruption."
        })
public final class ClusterRebalance implements Callable<Integer> {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** Leaders that have not handed over after so many pauses will not. */
    private static final int IDLE_PAUSES = 60;

    private static final int MOVES_SHOWN = 50;

    private final Terminal terminal;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final PaceOptions pace = new PaceOptions();

    @Option(names = "--dry-run", description = "show the planned moves without starting them")
    private boolean dryRun;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "start no more moves after this time, and exit with 6 (default: no limit)")
    private @Nullable Duration wait;

    public ClusterRebalance(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        pace.check(spec.commandLine());
        try (var client = cluster.connect("cluster-rebalance")) {
            Admin admin = client.admin();
            MoveRun run = new MoveRun(admin, cluster, pace, wait, MoveView.notes(terminal, output));
            RebalancePlan plan = cluster.await(admin.planRebalance());
            run.warn(plan.warnings());
            if (dryRun) {
                output.print(terminal, () -> json(plan, plan.moves(), run), () -> planned(plan));
            } else {
                List<PartitionMove> moved = move(admin, run, plan);
                RebalancePlan end = awaitLeaders(admin, run);
                output.print(terminal, () -> json(end, moved, run), () -> done(end, moved));
            }
        }
        return 0;
    }

    /** Plans again after each plan, since topics and brokers may have changed meanwhile. */
    private List<PartitionMove> move(Admin admin, MoveRun run, RebalancePlan first) {
        List<PartitionMove> moved = new ArrayList<>();
        for (RebalancePlan plan = first; !isPlaced(plan); plan = cluster.await(admin.planRebalance())) {
            run.warn(plan.warnings());
            try (Progress progress = terminal.progress("rebalance", plan.moves().size())) {
                Set<PartitionMove> outdated = Set.copyOf(run.begin(plan.moves(), progress::to));
                plan.moves().stream().filter(move -> !outdated.contains(move)).forEach(moved::add);
                run.awaitEnd(partition -> true);
                progress.to(plan.moves().size());
            }
        }
        return moved;
    }

    private RebalancePlan awaitLeaders(Admin admin, MoveRun run) {
        RebalancePlan plan = cluster.await(admin.planRebalance());
        int idle = 0;
        while (plan.handingOver() > 0) {
            int before = plan.handingOver();
            String state = "all replicas are in place, but " + before + " leadership transfers have not completed";
            run.checkTime(state);
            if (idle == IDLE_PAUSES) {
                throw new CommandFailure(
                        ExitCode.UNHEALTHY,
                        "TIMED_OUT",
                        state,
                        "run `thalweg cluster health` to find the cause, such as a full disk");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
            plan = cluster.await(admin.planRebalance());
            idle = plan.handingOver() < before ? 0 : idle + 1;
        }
        return plan;
    }

    private static boolean isPlaced(RebalancePlan plan) {
        return plan.moves().isEmpty() && plan.moving() == 0;
    }

    private static Object json(RebalancePlan plan, List<PartitionMove> moves, MoveRun run) {
        return Json.object(
                "balanced", isPlaced(plan) && plan.handingOver() == 0,
                "moving", plan.moving(),
                "copies", copies(moves),
                "brokers", plan.brokers().stream().map(ClusterRebalance::json).toList(),
                "moves", moves.stream().map(MoveView::json).toList(),
                "movesLeftOut", plan.movesLeftOut(),
                "warnings", run.warnings());
    }

    private static Object json(RebalancePlan.Load load) {
        return Json.object(
                "id", load.broker(),
                "rack", load.rack(),
                "replicas", load.replicas(),
                "replicasAfter", load.replicasAfter(),
                "leaders", load.leaders(),
                "leadersAfter", load.leadersAfter());
    }

    private static String planned(RebalancePlan plan) {
        List<PartitionMove> moves = plan.moves();
        StringBuilder text = new StringBuilder();
        if (!moves.isEmpty()) {
            text.append(MoveView.table(moves.subList(0, Math.min(MOVES_SHOWN, moves.size()))));
            text.append(moves.size() > MOVES_SHOWN ? "… use --output json to see all moves\n\n" : "\n");
        }
        Table table = Table.of("BROKER", "RACK", "REPLICAS", "AFTER", "LEADERS", "AFTER");
        plan.brokers()
                .forEach(load -> table.row(
                        load.broker(),
                        load.rack(),
                        load.replicas(),
                        load.replicasAfter(),
                        load.leaders(),
                        load.leadersAfter()));
        return text.append(table.text())
                .append("%s would change, %s would be copied"
                        .formatted(Amount.of(moves.size(), "partition"), Amount.of(copies(moves), "replica")))
                .append(
                        plan.movesLeftOut() == 0
                                ? ""
                                : "; " + Amount.of(plan.movesLeftOut(), "more partition") + " would follow")
                .append(plan.moving() == 0 ? "\n" : "; " + plan.moving() + " partitions are already moving\n")
                .toString();
    }

    private static String done(RebalancePlan end, List<PartitionMove> moved) {
        Table table = Table.of("BROKER", "RACK", "REPLICAS", "LEADERS");
        end.brokers().forEach(load -> table.row(load.broker(), load.rack(), load.replicas(), load.leaders()));
        return table.text()
                + "balanced: %s changed, %s copied\n"
                        .formatted(Amount.of(moved.size(), "partition"), Amount.of(copies(moved), "replica"));
    }

    private static long copies(List<PartitionMove> moves) {
        return moves.stream()
                .flatMap(
                        move -> move.to().stream().filter(broker -> !move.from().contains(broker)))
                .count();
    }
}

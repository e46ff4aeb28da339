package io.thalweg.cli.partition;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.DurationConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.reassignment.PartitionMove;
import io.thalweg.client.api.admin.reassignment.ReassignmentOutcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg partition reassign}. */
@Command(
        name = "reassign",
        description = {
            "Move partitions to other brokers while they are in use, or cancel such moves.",
            "Returns when all moves have started, unless --wait is set."
                    + " `thalweg partition reassignments` shows their progress."
        })
final class PartitionReassign implements Callable<Integer> {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Terminal terminal;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final PaceOptions pace = new PaceOptions();

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "the topic")
    private String topic = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PARTITION",
            description = "a partition number, or a list such as 0,3,8-11")
    private String partitions = "";

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "a JSON file of moves, as printed by `cluster"
                    + " rebalance --dry-run -o json`; - for standard input")
    private @Nullable Path file;

    @Option(
            names = "--replicas",
            paramLabel = "ID",
            split = ",",
            description = "the new replicas in order of preference; the first is the preferred leader")
    private List<Integer> replicas = List.of();

    @Option(names = "--cancel", description = "cancel the move and keep the original replicas")
    private boolean cancel;

    @Option(names = "--dry-run", description = "validate the request without changing anything")
    private boolean dryRun;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "wait up to this long for the move to complete")
    private @Nullable Duration wait;

    PartitionReassign(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        pace.check(spec.commandLine());
        List<PartitionMove> moves = wanted();
        try (var client = cluster.connect("partition-reassign")) {
            if (file == null && !partitions.contains(",") && !partitions.contains("-")) {
                moveOne(client.admin(), moves.get(0).partition());
            } else {
                moveMany(client.admin(), moves);
            }
        }
        return 0;
    }

    private List<PartitionMove> wanted() {
        boolean named = file == null
                ? !partitions.isEmpty() && cancel == replicas.isEmpty()
                : topic.isEmpty() && replicas.isEmpty();
        if (!named || cancel && (dryRun || pace.throttle() != null)) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    "Specify TOPIC and PARTITION with either --replicas or --cancel, or"
                            + " specify --file; --cancel cannot be combined with --dry-run or --throttle.");
        }
        if (file == null) {
            return MoveList.of(topic, partitions, replicas);
        }
        try {
            return file.toString().equals("-")
                    ? MoveList.parse("standard input", standardInput())
                    : MoveList.parse(file.toString(), Files.readAllBytes(file));
        } catch (IOException e) {
            throw FileFailure.reading(file, e);
        }
    }

    /** Not {@code readAllBytes}, which seeks, and so fails on a pipe. */
    private byte[] standardInput() throws IOException {
        var bytes = new ByteArrayOutputStream();
        terminal.in().transferTo(bytes);
        return bytes.toByteArray();
    }

    private void moveMany(Admin admin, List<PartitionMove> moves) {
        MoveRun run = new MoveRun(admin, cluster, pace, wait, MoveView.notes(terminal, output));
        List<PartitionMove> changes = cancel ? turnBack(admin, moves) : run.check(moves);
        if (!cancel && !dryRun) {
            try (Progress progress = terminal.progress("reassign", moves.size())) {
                MoveRun.refuseOutdated(run.begin(moves, progress::to));
            }
        }
        boolean ended = wait != null && !dryRun;
        if (ended) {
            run.awaitEnd(moves.stream().map(PartitionMove::partition).collect(Collectors.toSet())::contains);
        }
        int unchanged = moves.size() - changes.size();
        String verb = cancel ? "revert" : dryRun ? "would move" : ended ? "moved" : "move";
        output.print(
                terminal,
                () -> Json.object(
                        "moves",
                        changes.stream().map(MoveView::json).toList(),
                        "unchanged",
                        unchanged,
                        "ended",
                        ended,
                        "warnings",
                        run.warnings()),
                () -> (changes.isEmpty() ? "" : MoveView.table(changes))
                        + "%s %s, %d need no change\n"
                                .formatted(Amount.of(changes.size(), "partition"), verb, unchanged));
    }

    private List<PartitionMove> turnBack(Admin admin, List<PartitionMove> moves) {
        return moves.stream()
                .map(move -> cluster.await(admin.cancelReassignment(move.partition())))
                .filter(ReassignmentOutcome::changed)
                .map(ReassignmentOutcome::move)
                .toList();
    }

    private void moveOne(Admin admin, TopicPartition moved) {
        ReassignmentOutcome outcome = cluster.await(change(admin, moved));
        MoveRun run = new MoveRun(admin, cluster, pace, wait, MoveView.notes(terminal, output));
        run.warn(outcome.warnings());
        if (pace.throttle() != null && !dryRun) {
            MoveRun.refuseOutdated(run.begin(List.of(outcome.move()), done -> {}));
        }
        boolean ended = wait != null && !dryRun && ended(admin, moved, wait);
        output.print(terminal, () -> json(outcome, ended), () -> text(outcome, ended));
    }

    /** A throttled move is only planned here: it begins as a batch. */
    private CompletableFuture<ReassignmentOutcome> change(Admin admin, TopicPartition moved) {
        if (cancel) {
            return admin.cancelReassignment(moved);
        }
        return dryRun || pace.throttle() != null
                ? admin.planReassignment(moved, replicas)
                : admin.reassign(moved, replicas);
    }

    private boolean ended(Admin admin, TopicPartition moved, Duration longest) {
        long deadline = System.nanoTime() + longest.toNanos();
        while (isMoving(admin, moved)) {
            if (System.nanoTime() - deadline > 0) {
                throw new CommandFailure(
                        ExitCode.UNREACHABLE,
                        "TIMED_OUT",
                        moved + " is still being moved after " + longest.toMillis() + " ms",
                        "the move continues; run `thalweg partition"
                                + " reassignments` to see its progress, or use --cancel to revert it",
                        Map.of("topic", topic, "partition", Integer.toString(moved.partition())));
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        return true;
    }

    private boolean isMoving(Admin admin, TopicPartition moved) {
        return cluster.await(admin.listReassignments()).stream()
                .anyMatch(each -> each.move().partition().equals(moved));
    }

    private Object json(ReassignmentOutcome outcome, boolean ended) {
        Map<String, @Nullable Object> json = MoveView.json(outcome.move());
        json.put("changed", outcome.changed() && !dryRun);
        json.put("ended", ended);
        json.put("warnings", outcome.warnings());
        return json;
    }

    private String text(ReassignmentOutcome outcome, boolean ended) {
        return text(outcome, cancel, dryRun) + (ended ? outcome.move().partition() + " is not being moved\n" : "");
    }

    static String text(ReassignmentOutcome outcome, boolean cancel, boolean dryRun) {
        PartitionMove move = outcome.move();
        String from = MoveView.brokers(move.from());
        String to = MoveView.brokers(move.to());
        if (!outcome.changed()) {
            return cancel
                    ? "%s: no move to cancel; its replicas are %s\n".formatted(move.partition(), to)
                    : "%s already has the replicas %s, or is moving to them: nothing to do\n"
                            .formatted(move.partition(), to);
        }
        String verb = cancel ? "reverts" : dryRun ? "would move" : "moves";
        return "%s %s from %s to %s\n".formatted(move.partition(), verb, from, to);
    }
}

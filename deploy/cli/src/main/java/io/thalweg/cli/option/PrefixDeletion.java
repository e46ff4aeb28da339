package io.thalweg.cli.option;

import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.UndoAdmin;
import io.thalweg.client.api.admin.undo.UndoNotice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options with which {@code group delete} and {@code queue delete} remove many abandoned groups at once. */
public final class PrefixDeletion {
    private static final int CONCURRENT_CALLS = 64;

    @Option(
            names = "--prefix",
            description = "delete all whose names begin with GROUP, except those with members or locks")
    private boolean prefix;

    @Option(names = "--yes", description = "with --prefix, apply the change; without this option, only list the names")
    private boolean yes;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    /** Whether the name is a prefix. An empty one, such as an unset shell variable, would match every group. */
    public boolean isRequested(String name) {
        if (prefix && name.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--prefix requires a GROUP that is not empty");
        }
        if (yes && !prefix) {
            throw new ParameterException(spec.commandLine(), "--yes requires --prefix");
        }
        return prefix;
    }

    /** Deletes or lists the names that begin with {@code start}, and prints the result. */
    public void run(
            String start,
            List<String> names,
            UndoAdmin admin,
            Function<String, CompletableFuture<UndoNotice>> delete,
            ClusterOptions cluster,
            OutputOptions output,
            Terminal terminal) {
        List<String> matching =
                names.stream().filter(name -> name.startsWith(start)).toList();
        var notes = new UndoNotes(terminal, output);
        // The names of a pattern share a budget, so a few of them stand for all.
        matching.stream()
                .limit(CONCURRENT_CALLS)
                .map(admin::planChange)
                .toList()
                .forEach(plan -> notes.planned(cluster.await(plan)));
        try {
            List<String> inUse =
                    yes ? deleteAll(matching, name -> delete.apply(name).thenAccept(notes::made), cluster) : List.of();
            output.print(
                    terminal,
                    () -> notes.addTo(Json.object("applied", yes, "groups", matching, "inUse", inUse)),
                    () -> yes
                            ? (matching.size() - inUse.size()) + " deleted, " + inUse.size() + " in use\n"
                            : String.join("\n", matching) + "\n");
        } finally {
            notes.print();
        }
        if (!yes && !output.json()) {
            terminal.err()
                    .println("nothing was changed; --yes deletes these " + matching.size()
                            + ", unless they have members, waiting workers or locked records. Consumers that use"
                            + " assign() are not detected");
        }
    }

    /** Returns the groups that were kept because they are in use. */
    private static List<String> deleteAll(
            List<String> names, Function<String, CompletableFuture<?>> delete, ClusterOptions cluster) {
        List<String> inUse = new ArrayList<>();
        for (int from = 0; from < names.size(); from += CONCURRENT_CALLS) {
            List<String> batch = names.subList(from, Math.min(names.size(), from + CONCURRENT_CALLS));
            List<CompletableFuture<?>> calls = batch.stream().map(delete).toList();
            for (int at = 0; at < batch.size(); at++) {
                try {
                    cluster.await(calls.get(at));
                } catch (ThalwegException e) {
                    if (e.reason() == ErrorReason.GROUP_NOT_EMPTY) {
                        inUse.add(batch.get(at));
                    } else if (e.reason() != ErrorReason.GROUP_NOT_FOUND) {
                        throw e;
                    }
                }
            }
        }
        return inUse;
    }
}

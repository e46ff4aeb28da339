package io.thalweg.cli.apply.file;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the errors of a file, so that one run reports all of them. Thread-safe. */
public final class Problems {
    /** The line of an error that concerns the whole file. */
    public static final int NO_LINE = 0;

    private record Problem(int line, String message) {}

    private final String file;
    private final Set<Problem> problems = new LinkedHashSet<>();
    private boolean invalid;

    public Problems(String file) {
        this.file = file;
    }

    /** Adds an error that requires a change to the file. */
    public synchronized void invalid(int line, String message) {
        invalid = true;
        problems.add(new Problem(line, message));
    }

    /** Adds an error that depends on the caller or on the current state of the cluster. */
    public synchronized void rejected(int line, String message) {
        problems.add(new Problem(line, message));
    }

    public synchronized boolean isEmpty() {
        return problems.isEmpty();
    }

    /** Throws {@link #failure} if there are errors. */
    public void check() {
        if (!isEmpty()) {
            throw failure();
        }
    }

    /** Returns a failure that lists the errors in the order of their lines. */
    synchronized CommandFailure failure() {
        String list = problems.stream()
                .sorted(Comparator.comparingInt(Problem::line))
                .map(problem -> "\n" + file + (problem.line() == NO_LINE ? "" : ":" + problem.line()) + ": "
                        + Words.printable(problem.message()))
                .collect(Collectors.joining());
        return new CommandFailure(
                invalid ? ExitCode.USAGE : ExitCode.REFUSED,
                invalid ? "INVALID_FILE" : "CANNOT_APPLY",
                problems.size() + (problems.size() == 1 ? " error" : " errors") + "; nothing was changed" + list,
                "correct the errors and run the command again");
    }
}

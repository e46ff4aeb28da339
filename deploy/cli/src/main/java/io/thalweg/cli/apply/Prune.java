package io.thalweg.cli.apply;

import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.apply.file.Problems;
import io.thalweg.cli.terminal.Words;
import java.util.Set;

/** The values of {@code --prune}: what is deleted if the file does not list it. */
enum Prune {
    TOPICS(Declaration.TOPICS),
    SETTINGS(Declaration.TOPICS),
    USERS(Declaration.USERS),
    ACLS(Declaration.ACLS),
    QUOTAS(Declaration.QUOTAS);

    private final String section;

    Prune(String section) {
        this.section = section;
    }

    /** Reports a file that may be incomplete. A YAML file that is truncated after any line is usually still valid. */
    static void requireComplete(Set<Prune> kinds, Declaration file, Problems problems) {
        if (!kinds.isEmpty() && !file.terminated()) {
            problems.invalid(
                    Problems.NO_LINE,
                    "the file may be truncated: --prune requires YAML's end marker, three dots (...), as the last line");
        }
        for (Prune kind : kinds) {
            if (!file.sections().contains(kind.section)) {
                problems.invalid(
                        Problems.NO_LINE,
                        "--prune " + Words.of(kind) + " requires a list of " + kind.section + "; write `" + kind.section
                                + ": []` if there are to be none");
            }
        }
    }
}

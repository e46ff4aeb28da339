package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the target's access like the source's, including removals. For one thread at a time. */
public interface AccessSync {
    /** How to do without, for error messages. */
    String OTHERWISE = "omit --follow-access";

    /** How much a sync checks. */
    enum Round {
        /** Fails instead of deleting access that seems not to have come from this source. */
        FIRST,
        /** Reads the target even if the source has not changed. */
        THOROUGH,
        QUICK
    }

    /** Fails if the target is less secure than the source, or the user may not change its access. */
    void check();

    /** @param keptUsers the users whose entries stay unchanged */
    void sync(Set<String> keptUsers, Round round);

    /** The clusters may be swapped, or the source may have been installed again after its loss. */
    static CommandFailure unrelated(Stream<String> users) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "ACCESS_UNRELATED",
                "the target's access is not a copy of the source's, and following would delete entries of users such as "
                        + Words.printable(users.distinct().sorted().limit(10).collect(Collectors.joining(", "))),
                "check the source and the target; then name these users with --keep-user, or run once with --replace-access");
    }
}

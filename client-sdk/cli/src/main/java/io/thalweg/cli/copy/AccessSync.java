package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.util.Set;

/** Makes the target's access like the source's, including removals. For one thread at a time. */
public interface AccessSync {
    /** How to do without, for error messages. */
    String OTHERWISE = "omit --follow-access";

    /**
     * @param keptUsers the users whose entries stay unchanged
     * @param thorough whether to read the target even if the source has not changed
     */
    void sync(Set<String> keptUsers, boolean thorough);

    /** A source that is empty when the mirror starts may have been installed again after its loss. */
    static CommandFailure emptySource() {
        return new CommandFailure(
                ExitCode.REFUSED,
                "SOURCE_ACCESS_EMPTY",
                "the source has no users and no ACLs, so following it would delete those of the target",
                "check the source; then delete them in the target yourself, name them with --keep-user, or "
                        + OTHERWISE);
    }
}

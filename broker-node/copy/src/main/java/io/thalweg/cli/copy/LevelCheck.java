package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.metadata.model.FeatureLevel;

/** Rejects a cluster that is too old for copies. Each run checks its clusters first, and then uses every feature. */
public final class LevelCheck {
    private LevelCheck() {}

    /** @param role names the cluster in the message, such as {@code target} */
    public static void require(Admin admin, String role) {
        int level = Workers.await(admin.describeFeatures()).finalised();
        if (level < FeatureLevel.OLDEST_SERVED) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "FEATURE_LEVEL_UNSUPPORTED",
                    "the " + role + " is at feature level " + level + ", and this command requires level "
                            + FeatureLevel.OLDEST_SERVED,
                    "upgrade it (docs/operations/upgrade.md), or use the thalweg command of its own release");
        }
    }
}

package io.thalweg.cli.group;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The calls for consumer groups report a queue as a group that does not exist, which would mislead. */
final class QueueNames {
    private QueueNames() {}

    /** Like {@link ClusterOptions#await}, but points to {@code thalweg queue VERB} if the group is a queue. */
    static <T> T await(ClusterOptions cluster, Admin admin, String verb, String group, CompletableFuture<T> call) {
        try {
            return cluster.await(call);
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.GROUP_NOT_FOUND || !isQueue(cluster, admin, group)) {
                throw e;
            }
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    ErrorReason.WRONG_GROUP_TYPE.name(),
                    group + " is a queue, not a consumer group",
                    "use `thalweg queue " + verb + " " + Words.quoted(group) + "`",
                    Map.of("group", group));
        }
    }

    private static boolean isQueue(ClusterOptions cluster, Admin admin, String group) {
        try {
            cluster.await(admin.queues().describeStored(group));
            return true;
        } catch (ThalwegException absentOrForbidden) {
            return false;
        }
    }
}

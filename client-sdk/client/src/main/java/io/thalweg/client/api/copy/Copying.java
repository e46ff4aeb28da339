package io.thalweg.client.api.copy;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** All that is needed to copy a cluster, beside its admin service. Calls behave as those of {@link StoredLogs}. */
public interface Copying extends StoredLogs {

    /** The batches of that log which lie one after the other in these bytes. Fails with {@code CORRUPT_BATCH}. */
    List<StoredBatch> split(LogName log, byte[] batches);

    /** The topics of applications, with every one that was created before the call. */
    List<TopicSummary> topics();

    /** The names of all groups. While a coordinator is missing it fails rather than leave some out. */
    List<String> groups();

    /** The positions of a group in these topics, given as name and id; none if there is no such group. */
    Map<TopicPartition, CommittedOffset> positions(String group, Map<String, UUID> topics);

    /** Sets positions with their metadata. Fails with {@code GROUP_NOT_EMPTY} while the group has members. */
    void place(String group, Map<TopicPartition, CommittedOffset> positions, Map<String, UUID> topics);

    /** Needs a super user who does not come with an API token, unless there is nothing to export. */
    ExportedAccess exportAccess();

    /**
     * Adds rules, quotas, users and their tokens that have not expired. The access mode stays. May be repeated.
     *
     * @return users who exist here with another password or standing; they stay as they are, and get no tokens
     */
    List<String> importAccess(ExportedAccess access);

    /** Returns the rules that {@link #importAccess} skips: they can match no valid name, and so have no effect. */
    default List<AccessRule> skippedRules(ExportedAccess access) {
        return List.of();
    }
}

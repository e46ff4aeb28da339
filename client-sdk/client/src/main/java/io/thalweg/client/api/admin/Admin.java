package io.thalweg.client.api.admin;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.group.GroupDescription;
import io.thalweg.client.api.admin.group.GroupStatus;
import io.thalweg.client.api.admin.group.GroupSummary;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.admin.reassignment.DecommissionProgress;
import io.thalweg.client.api.admin.reassignment.MoveBatch;
import io.thalweg.client.api.admin.reassignment.MoveBatchOutcome;
import io.thalweg.client.api.admin.reassignment.ReassignmentDescription;
import io.thalweg.client.api.admin.reassignment.ReassignmentOutcome;
import io.thalweg.client.api.admin.reassignment.RebalancePlan;
import io.thalweg.client.api.admin.recovery.PartitionRecovery;
import io.thalweg.client.api.admin.recovery.PartitionReplicas;
import io.thalweg.client.api.admin.recovery.RecoveryOutcome;
import io.thalweg.client.api.admin.statistics.ClusterStatistics;
import io.thalweg.client.api.admin.statistics.LagQuery;
import io.thalweg.client.api.admin.statistics.LagReport;
import io.thalweg.client.api.admin.statistics.PartitionTiers;
import io.thalweg.client.api.admin.transaction.BlockingTransaction;
import io.thalweg.client.api.admin.transaction.TransactionDescription;
import io.thalweg.client.api.admin.transaction.TransactionQuery;
import io.thalweg.client.api.admin.transaction.TransactionSummary;
import io.thalweg.client.api.admin.trim.TrimPlan;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Manages and inspects the cluster. Thread-safe. Every method retries transient failures until the request timeout
 * expires, and its future then fails with a {@link ThalwegException}. Each future completes on a virtual thread of its
 * own, which runs its callbacks.
 */
public interface Admin {
    /**
     * Creates a topic. Completes when the leaders of all its partitions are ready. Fails with {@code TOPIC_EXISTS} if
     * the name is in use.
     */
    CompletableFuture<CreatedTopic> createTopic(NewTopic topic);

    /** Performs the validation of {@link #createTopic} without creating the topic. */
    CompletableFuture<CreatedTopic> validateTopic(NewTopic topic);

    /** Lists the topics, sorted by name. */
    CompletableFuture<List<TopicSummary>> listTopics(boolean includeInternal);

    /**
     * Describes a topic, including the offsets of each partition. Fails with {@code TOPIC_NOT_FOUND} if it does not
     * exist.
     */
    CompletableFuture<TopicDescription> describeTopic(String name);

    /**
     * Changes a topic's settings, adds partitions, or both. Completes when the leaders of all its partitions have
     * applied the change. Fails with {@code TOPIC_NOT_FOUND}, or with {@code INVALID_CONFIG} and the name of the
     * invalid setting.
     */
    CompletableFuture<AlteredTopic> alterTopic(TopicAlteration change);

    /** Performs the validation of {@link #alterTopic} without changing the topic. */
    CompletableFuture<AlteredTopic> validateAlteration(TopicAlteration change);

    /** Deletes a topic and all its records; see {@link #undo}. Fails with {@code TOPIC_NOT_FOUND} if it is missing. */
    CompletableFuture<Void> deleteTopic(String name);

    /**
     * Like {@link #alterTopic}, but a change that would lose or block a queue's jobs causes a warning instead of
     * {@code INVALID_CONFIG}. Also requires {@code DELETE} on the topic.
     */
    default CompletableFuture<AlteredTopic> forceAlterTopic(TopicAlteration change) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("forceAlterTopic"));
    }

    /** Performs the validation of {@link #forceAlterTopic} without changing the topic. */
    default CompletableFuture<AlteredTopic> validateForcedAlteration(TopicAlteration change) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("validateForcedAlteration"));
    }

    /**
     * Like {@link #deleteTopic}, but returns the warnings about queues instead of logging them.
     *
     * @param force also deletes the dead-letter topic of a queue with failing jobs; see {@link #forceAlterTopic}
     */
    default CompletableFuture<List<String>> deleteTopicWithWarnings(String name, boolean force) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("deleteTopicWithWarnings"));
    }

    /**
     * Plans the deletion of the records before a position in every partition of a topic, without deleting them.
     * {@link Position#latest()} selects all records. Fails with {@code TOPIC_NOT_FOUND}, with
     * {@code OFFSET_OUT_OF_RANGE} for an offset above the high watermark, and with {@code INVALID_CONFIG} if
     * {@code cleanup.policy} is only {@code compact}.
     */
    default CompletableFuture<TrimPlan> planTrim(String topic, Position before) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this Admin does not support trimming"));
    }

    /** Like {@link #planTrim(String, Position)}, but for the given partitions, each with its own position. */
    default CompletableFuture<TrimPlan> planTrim(String topic, Map<Integer, Position> before) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this Admin does not support trimming"));
    }

    /**
     * <b>Permanently</b> deletes the records in a plan, and returns what was deleted. Partitions are trimmed
     * independently: after a failure some may have been trimmed, and it is safe to apply the plan again.
     */
    default CompletableFuture<TrimPlan> applyTrim(TrimPlan plan) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this Admin does not support trimming"));
    }

    CompletableFuture<ClusterDescription> describeCluster();

    /**
     * Describes the cluster and queries the health of every broker, which can take a few seconds.
     * {@link ClusterHealth#isHealthy} summarizes the result. The default implementation uses only the metadata.
     */
    default CompletableFuture<ClusterHealth> checkHealth() {
        return describeCluster().thenApply(cluster -> new ClusterHealth(cluster, List.of(), false));
    }

    /**
     * Checks whether writes would continue without a broker. The check reserves nothing, so stop one broker at a time.
     */
    default CompletableFuture<StopCheck> checkStop(int brokerId) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("checkStop"));
    }

    /**
     * Describes each rack whose loss would stop the cluster or writes to a partition. The default implementation
     * reports none.
     */
    default CompletableFuture<List<String>> checkRacks() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Moves all partition leadership away from a broker, and prevents it from becoming a leader again. Returns the
     * number of partitions that it still leads, which is 0 when the drain is complete.
     */
    CompletableFuture<Integer> drainBroker(int brokerId);

    /** Cancels the drain of a broker. */
    CompletableFuture<Void> undrainBroker(int brokerId);

    /**
     * Marks a broker as degraded until {@link #restoreBroker}: it loses its leaderships and leaves the in-sync sets,
     * wherever other brokers can replace it. Unlike a drain, this works while the broker's disk hangs, and survives a
     * restart. Returns the number of partitions that the broker still leads.
     */
    default CompletableFuture<Integer> demoteBroker(int brokerId) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("demoteBroker"));
    }

    /** Ends a manual or automatic demotion. If the fault persists, the cluster demotes the broker again. */
    default CompletableFuture<Void> restoreBroker(int brokerId) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("restoreBroker"));
    }

    /**
     * Changes Kafka's settings of a consumer group, such as {@code consumer.session.timeout.ms}. They apply to Kafka's
     * consumers with {@code group.protocol=consumer}. The group need not exist.
     */
    default CompletableFuture<Void> alterGroupSettings(String group, Map<String, String> set, Set<String> unset) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("alterGroupSettings"));
    }

    /** Returns the settings that {@link #alterGroupSettings} has stored, for the groups that the user may describe. */
    default CompletableFuture<Map<String, Map<String, String>>> listGroupSettings() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("listGroupSettings"));
    }

    /**
     * Removes and then sets the cluster's defaults for new topics, such as {@code retention.ms}. Existing topics do not
     * change. Returns warnings for the operator.
     *
     * @param dryRun validates the request without changing anything
     */
    default CompletableFuture<List<String>> alterTopicDefaults(
            Map<String, String> set, Set<String> unset, boolean dryRun) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("alterTopicDefaults"));
    }

    /** Returns the cluster's defaults for new topics. */
    default CompletableFuture<ClusterDefaults> describeTopicDefaults() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeTopicDefaults"));
    }

    /** As {@link #describeTopic}, with the defaults that the topic has taken from the cluster. */
    default CompletableFuture<TopicDescription.WithDefaults> describeTopicWithDefaults(String name) {
        return describeTopic(name).thenApply(topic -> new TopicDescription.WithDefaults(topic, Map.of()));
    }

    /** Lists the growths of a topic that keep the order of its keys, oldest first. */
    default CompletableFuture<List<TopicSplit>> listTopicSplits(String name) {
        return describeTopic(name).thenApply(_ -> List.of());
    }

    /** Lists the degraded brokers. A demotion does not change the {@link BrokerState}. */
    default CompletableFuture<List<DegradedBroker>> listDegradedBrokers() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("listDegradedBrokers"));
    }

    /** Returns the cluster's feature level and the level that each broker supports. */
    CompletableFuture<FeatureLevels> describeFeatures();

    /**
     * Completes a rolling upgrade: the cluster enables the feature level, and rejects brokers that do not support it.
     * This cannot be undone. Fails with {@code FEATURE_LEVEL_UNSUPPORTED} if a registered broker does not support the
     * level.
     */
    CompletableFuture<FeatureLevels> finaliseFeatureLevel(int level);

    /**
     * Enables tiering to object storage, permanently. Every active broker first tests the location with its own
     * credentials; the call fails with {@code INVALID_CONFIG} if one cannot use it. A call with the current location
     * only repeats the test. In a cluster with users, requires a super user without an API token.
     *
     * @param location {@code s3://BUCKET/PATH}, or the absolute path of a directory that all brokers share
     * @param endpoint the URL of the S3 server; empty for a broker's {@code AWS_ENDPOINT_URL}, or else for AWS
     * @param region empty for a broker's {@code AWS_REGION}
     */
    default CompletableFuture<EnabledTiering> enableTiering(String location, String endpoint, String region) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("enableTiering"));
    }

    /** Describes the tier's location, a move in progress, and the continuous backup. */
    default CompletableFuture<TieringState> describeTiering() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeTiering"));
    }

    /**
     * Turns on the continuous backup to the tier's location, without waiting for its first copy. Requires tiering
     * and the same permission as {@link #enableTiering}.
     */
    default CompletableFuture<TieringState> enableBackup() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("enableBackup"));
    }

    /** Turns off the continuous backup. The brokers delete its objects after {@code tier.deletion.delay}. */
    default CompletableFuture<TieringState> disableBackup() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("disableBackup"));
    }

    /**
     * Begins to move the tier to another bucket or endpoint; the current location cancels a move.
     * The test, the permission and the first three arguments are those of {@link #enableTiering}.
     *
     * @param envPrefix at the new location, a broker's AWS variables with this prefix replace those without it
     */
    default CompletableFuture<TieringState> moveTier(
            String location, String endpoint, String region, String envPrefix) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("moveTier"));
    }

    /** Describes the voters of the metadata quorum, as currently seen by the metadata leader. */
    CompletableFuture<QuorumDescription> describeVoters();

    /**
     * Adds a broker to the metadata quorum, and completes when it is a voter. Fails with {@code VOTER_UNREACHABLE},
     * {@code ALREADY_VOTER} or {@code VOTER_CHANGE_IN_PROGRESS}.
     */
    CompletableFuture<QuorumDescription> addVoter(int brokerId);

    /**
     * Removes a broker from the metadata quorum. The broker continues to serve clients. Fails with
     * {@code WOULD_LOSE_QUORUM} if the live voters would not be a majority of the remaining voters.
     */
    CompletableFuture<QuorumDescription> removeVoter(int brokerId);

    /**
     * Replaces a voter with another broker in one step. Pass the same id twice to restore a voter that has lost its
     * Raft directory; that succeeds without effect if the broker has already rejoined the voters by itself.
     */
    CompletableFuture<QuorumDescription> replaceVoter(int oldBrokerId, int newBrokerId);

    /**
     * Describes the state of each replica of a topic's partitions, including partitions without a leader.
     *
     * @param partitions the partition numbers, or empty for all partitions
     */
    CompletableFuture<List<PartitionReplicas>> describeReplicas(String topic, Collection<Integer> partitions);

    /** Performs a dry run of {@link #recoverPartition}, and reports what may be lost. Fails for the same reasons. */
    CompletableFuture<RecoveryOutcome> planRecovery(PartitionRecovery recovery);

    /**
     * Forces the election of a leader for a partition that has no eligible replica. <b>Acknowledged records may be
     * lost.</b> Fails with {@code RECOVERY_NOT_NEEDED} if the partition has a leader. Unless forced, it fails with
     * {@code WOULD_LOSE_DATA} if a replica has not reported its state. New records follow a gap, so that none gets the
     * offset of a lost one.
     */
    CompletableFuture<RecoveryOutcome> recoverPartition(PartitionRecovery recovery);

    /**
     * As {@link #recoverPartition}, with a choice of offsets.
     *
     * @param gap whether new records should follow a gap, so that none gets the offset of a lost record. There is no
     *     gap in a standby or in an internal topic; the result says which applies
     * @param dryRun whether to report the result without changing anything
     */
    default CompletableFuture<RecoveryOutcome.WithGap> recover(
            PartitionRecovery recovery, boolean gap, boolean dryRun) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("recover"));
    }

    /** Performs a dry run of {@link #reassign}. Fails for the same reasons. */
    CompletableFuture<ReassignmentOutcome> planReassignment(TopicPartition partition, List<Integer> replicas);

    /**
     * Starts an online reassignment of a partition to other brokers. Completes when the reassignment is recorded;
     * {@link #listReassignments} shows its progress. The call is idempotent. Fails with {@code BROKER_NOT_FOUND},
     * {@code BROKER_NOT_USABLE} or {@code REASSIGNMENT_IN_PROGRESS}.
     *
     * @param replicas the target brokers; the first is the preferred leader
     */
    CompletableFuture<ReassignmentOutcome> reassign(TopicPartition partition, List<Integer> replicas);

    /**
     * Cancels a reassignment, so that the partition keeps its original replicas. Has no effect if none is in progress.
     */
    CompletableFuture<ReassignmentOutcome> cancelReassignment(TopicPartition partition);

    /** Lists the reassignments in progress, sorted by topic and partition. */
    CompletableFuture<List<ReassignmentDescription>> listReassignments();

    /**
     * Returns the reassignments that decommissioning a broker would need, without starting them. Fails for the same
     * reasons as {@link #decommissionBroker}.
     */
    CompletableFuture<DecommissionProgress> planDecommission(int brokerId);

    /**
     * Performs the next step of permanently removing a broker: drains it, reassigns some of its replicas, and removes
     * it when it has none left. Each call waits briefly for progress. Repeat the call until
     * {@link DecommissionProgress#removed} is true; the broker then shuts down if it is still running. Fails with
     * {@code BROKER_IN_USE} for a voter, and with {@code NOT_ENOUGH_BROKERS} if too few brokers would remain.
     *
     * @param mostMoving the maximum number of partitions that move off the broker concurrently, or 0 to let the
     *     cluster choose, as for a {@link MoveBatch}
     */
    CompletableFuture<DecommissionProgress> decommissionBroker(int brokerId, int mostMoving);

    /**
     * Like {@link #decommissionBroker(int, int)}, but throttles the reassignments that it starts.
     *
     * @param throttle the bytes per second that each broker sends to new replicas: at least 65536, or 0 for unlimited
     */
    default CompletableFuture<DecommissionProgress> decommissionBroker(int brokerId, int mostMoving, long throttle) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this Admin does not support throttling"));
    }

    /**
     * Plans the reassignments that would balance replicas and leaders across brokers and racks. Pass them to
     * {@link #reassignBatch}. Fails with {@code BROKER_NOT_USABLE} while a broker is down.
     */
    default CompletableFuture<RebalancePlan> planRebalance() {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this Admin does not support rebalancing"));
    }

    /**
     * Starts as many reassignments as the batch's concurrency limit allows. If the limit is reached or the batch is
     * empty, the call waits briefly for a reassignment to complete. If any move is invalid, none starts, and the call
     * fails like {@link #reassign}.
     */
    default CompletableFuture<MoveBatchOutcome> reassignBatch(MoveBatch batch) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this Admin does not support reassignment batches"));
    }

    /**
     * Lists all groups, sorted by name. Waits while a coordinator is moving, and fails with {@code NOT_COORDINATOR}
     * instead of returning an incomplete list.
     */
    CompletableFuture<List<GroupSummary>> listGroups();

    /**
     * Returns the lag of several groups. Groups and topics that the user may not describe are omitted, and a query that
     * names one fails with {@code FORBIDDEN}. Groups that do not exist are omitted.
     */
    default CompletableFuture<LagReport> describeLag(LagQuery query) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeLag"));
    }

    /**
     * Returns where the records of a topic are, by partition. Omits the partitions that have no records in object
     * storage, or whose leader does not respond.
     */
    default CompletableFuture<Map<Integer, PartitionTiers>> describeTiers(String topic) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeTiers"));
    }

    /**
     * Returns the disk and traffic statistics of every broker. A broker that does not respond within 2 s is reported as
     * unavailable.
     */
    default CompletableFuture<ClusterStatistics> describeStatistics() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeStatistics"));
    }

    /** Describes a group. Fails with {@code GROUP_NOT_FOUND} if it does not exist. */
    CompletableFuture<GroupDescription> describeGroup(String group);

    /** Like {@link #describeGroup}, but also returns the members that are stalled. */
    default CompletableFuture<GroupStatus> describeGroupStatus(String group) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeGroupStatus"));
    }

    /**
     * Removes a member from a group. Its partitions go to the other members immediately, and its later commits are
     * rejected. Its process is not stopped, and rejoins when it polls again. Fails with {@code GROUP_NOT_FOUND} if the
     * group does not exist.
     *
     * @param member a member id or a static id
     * @return false if the group had no such member
     */
    default CompletableFuture<Boolean> removeGroupMember(String group, String member) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("removeGroupMember"));
    }

    /**
     * Plans a reset of the group's offsets for these topics, without applying it. If {@code topics} is empty, the plan
     * covers all topics for which the group has committed offsets.
     */
    CompletableFuture<OffsetPlan> planReset(String group, Collection<String> topics, Position position);

    /** Commits the offsets of a plan. Fails with {@code GROUP_NOT_EMPTY} while the group has members. */
    CompletableFuture<Void> applyReset(OffsetPlan plan);

    /** Deletes a group and its committed offsets. Fails with {@code GROUP_NOT_EMPTY} while the group has members. */
    CompletableFuture<Void> deleteGroup(String group);

    /** Returns the operations on queues. The methods for groups cover only consumer groups. */
    default QueueAdmin queues() {
        throw new UnsupportedOperationException("this Admin does not support queues");
    }

    /** Returns the methods that undo a deletion, or make it final. */
    default UndoAdmin undo() {
        throw new UnsupportedOperationException("this Admin does not support undo");
    }

    /** Lists the selected transactional ids that the user may describe, sorted by id. */
    default CompletableFuture<List<TransactionSummary>> listTransactions(TransactionQuery query) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("listTransactions"));
    }

    /** Describes a transactional id. Fails with {@code TRANSACTION_NOT_FOUND} if it is unknown or has expired. */
    default CompletableFuture<TransactionDescription> describeTransaction(String transactionalId) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeTransaction"));
    }

    /**
     * Aborts the open transaction of an id, as its timeout would. Requires {@code ALTER} on the cluster.
     *
     * @param number aborts only the transaction with this number; 0 for whichever is open
     * @return false if no such transaction was open
     */
    default CompletableFuture<Boolean> abortTransaction(String transactionalId, long number) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("abortTransaction"));
    }

    /**
     * Returns the transactions that hold back the consumers of a topic, by partition. A partition is absent if its last
     * stable offset equals its high watermark, or if its leader does not respond.
     */
    default CompletableFuture<Map<Integer, BlockingTransaction>> blockingTransactions(String topic) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("blockingTransactions"));
    }

    /** Resolves each position to an offset. The latest position is the last stable offset. */
    CompletableFuture<Map<TopicPartition, ListedOffset>> listOffsets(Map<TopicPartition, Position> positions);

    /** Like {@link #listOffsets}, but also counts the records from each position to the end of the partition. */
    default CompletableFuture<Map<TopicPartition, Backlog>> backlog(Map<TopicPartition, Position> positions) {
        return listOffsets(positions)
                .thenApply(listed -> listed.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, entry -> Backlog.of(entry.getValue()))));
    }
}

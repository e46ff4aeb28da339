package io.thalweg.client.internal.runtime.admin;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.AlteredTopic;
import io.thalweg.client.api.admin.Backlog;
import io.thalweg.client.api.admin.ClusterDefaults;
import io.thalweg.client.api.admin.ClusterDescription;
import io.thalweg.client.api.admin.ClusterHealth;
import io.thalweg.client.api.admin.CreatedTopic;
import io.thalweg.client.api.admin.DegradedBroker;
import io.thalweg.client.api.admin.EnabledTiering;
import io.thalweg.client.api.admin.FeatureLevels;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.QuorumDescription;
import io.thalweg.client.api.admin.StopCheck;
import io.thalweg.client.api.admin.TieringState;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.admin.UndoAdmin;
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
import io.thalweg.client.api.admin.undo.ChangeOption;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.port.AdminCalls;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The admin service. */
public final class ClusterAdmin implements Admin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAdmin.class);

    private final ClientCore core;
    private final LeaderOffsets offsets;
    private final GroupAdmin groups;
    private final TopicTrims trims;
    private final ClusterUndo undo;
    private final TransactionAdmin transactions;

    public ClusterAdmin(ClientCore core) {
        this.core = core;
        this.offsets = new LeaderOffsets(core);
        this.groups = new GroupAdmin(core, offsets::locate);
        this.trims = new TopicTrims(core);
        this.undo = new ClusterUndo(core, groups);
        this.transactions = new TransactionAdmin(core);
    }

    public ClientCore core() {
        return core;
    }

    @Override
    public CompletableFuture<CreatedTopic> createTopic(NewTopic topic) {
        Objects.requireNonNull(topic, "the topic must not be null");
        return change(broker -> core.network().admin().createTopic(broker, topic, false));
    }

    @Override
    public CompletableFuture<CreatedTopic> validateTopic(NewTopic topic) {
        Objects.requireNonNull(topic, "the topic must not be null");
        return change(broker -> core.network().admin().createTopic(broker, topic, true));
    }

    @Override
    public CompletableFuture<AlteredTopic> alterTopic(TopicAlteration change) {
        return undo.value(undo.alter(change));
    }

    @Override
    public CompletableFuture<AlteredTopic> validateAlteration(TopicAlteration change) {
        return undo.value(undo.alter(change, ChangeOption.DRY_RUN));
    }

    @Override
    public CompletableFuture<AlteredTopic> forceAlterTopic(TopicAlteration change) {
        return undo.value(undo.alter(change, ChangeOption.FORCE));
    }

    @Override
    public CompletableFuture<AlteredTopic> validateForcedAlteration(TopicAlteration change) {
        return undo.value(undo.alter(change, ChangeOption.DRY_RUN, ChangeOption.FORCE));
    }

    @Override
    public CompletableFuture<List<TopicSummary>> listTopics(boolean includeInternal) {
        return query(broker -> core.network().admin().listTopics(broker, includeInternal, core.knownIndex()));
    }

    @Override
    public CompletableFuture<TopicDescription> describeTopic(String name) {
        Objects.requireNonNull(name, "the name of a topic must not be null");
        return query(broker -> core.network().admin().describeTopic(broker, name));
    }

    @Override
    public CompletableFuture<Void> deleteTopic(String name) {
        return core.callbacks()
                .handOver(undo.delete(name).thenAccept(done -> done.value().forEach(LOG::warn)));
    }

    @Override
    public CompletableFuture<List<String>> deleteTopicWithWarnings(String name, boolean force) {
        return undo.value(force ? undo.delete(name, ChangeOption.FORCE) : undo.delete(name));
    }

    @Override
    public UndoAdmin undo() {
        return undo;
    }

    @Override
    public CompletableFuture<TrimPlan> planTrim(String topic, Position before) {
        Objects.requireNonNull(topic, "the name of a topic must not be null");
        Objects.requireNonNull(before, "the position must not be null");
        return core.callbacks().handOver(trims.plan(topic, before));
    }

    @Override
    public CompletableFuture<TrimPlan> planTrim(String topic, Map<Integer, Position> before) {
        Objects.requireNonNull(topic, "the name of a topic must not be null");
        Map<Integer, Position> positions = Map.copyOf(before);
        return core.callbacks().handOver(trims.plan(topic, found -> positions));
    }

    @Override
    public CompletableFuture<TrimPlan> applyTrim(TrimPlan plan) {
        Objects.requireNonNull(plan, "the plan must not be null");
        return undo.value(trims.apply(plan, Set.of()));
    }

    @Override
    public CompletableFuture<ClusterDescription> describeCluster() {
        return query(core.network().admin()::describeCluster);
    }

    @Override
    public CompletableFuture<ClusterHealth> checkHealth() {
        return query(core.network().admin()::checkHealth);
    }

    @Override
    public CompletableFuture<StopCheck> checkStop(int brokerId) {
        if (brokerId < 1) {
            throw new IllegalArgumentException("the broker id must be at least 1, but is " + brokerId);
        }
        return query(broker -> core.network().admin().checkStop(broker, brokerId));
    }

    @Override
    public CompletableFuture<List<String>> checkRacks() {
        return query(core.network().admin()::checkRacks);
    }

    @Override
    public CompletableFuture<Integer> drainBroker(int brokerId) {
        return command(broker -> core.network().admin().drain(broker, brokerId, true));
    }

    @Override
    public CompletableFuture<Void> undrainBroker(int brokerId) {
        return command(
                broker -> core.network().admin().drain(broker, brokerId, false).thenAccept(left -> {}));
    }

    @Override
    public CompletableFuture<Integer> demoteBroker(int brokerId) {
        return command(broker -> core.network().admin().demote(broker, brokerId, true));
    }

    @Override
    public CompletableFuture<Void> restoreBroker(int brokerId) {
        return command(
                broker -> core.network().admin().demote(broker, brokerId, false).thenAccept(left -> {}));
    }

    @Override
    public CompletableFuture<Void> alterGroupSettings(String group, Map<String, String> set, Set<String> unset) {
        Objects.requireNonNull(group, "the group must not be null");
        Map<String, String> values = Map.copyOf(set);
        Set<String> names = Set.copyOf(unset);
        AdminCalls calls = core.network().admin();
        return command(
                broker -> calls.alterGroupSettings(broker, group, values, names).thenAccept(index -> {}));
    }

    @Override
    public CompletableFuture<Map<String, Map<String, String>>> listGroupSettings() {
        return query(core.network().admin()::listGroupSettings);
    }

    @Override
    public CompletableFuture<List<String>> alterTopicDefaults(
            Map<String, String> set, Set<String> unset, boolean dryRun) {
        Map<String, String> values = Map.copyOf(set);
        Set<String> names = Set.copyOf(unset);
        return change(broker -> core.network().admin().defaults().alter(broker, values, names, dryRun));
    }

    @Override
    public CompletableFuture<ClusterDefaults> describeTopicDefaults() {
        return query(core.network().admin().defaults()::describe);
    }

    @Override
    public CompletableFuture<TopicDescription.WithDefaults> describeTopicWithDefaults(String name) {
        Objects.requireNonNull(name, "the name of a topic must not be null");
        return query(broker -> core.network().admin().defaults().describeTopic(broker, name));
    }

    @Override
    public CompletableFuture<List<TopicSplit>> listTopicSplits(String name) {
        Objects.requireNonNull(name, "the name of a topic must not be null");
        return query(broker -> core.network().admin().defaults().listSplits(broker, name));
    }

    @Override
    public CompletableFuture<List<DegradedBroker>> listDegradedBrokers() {
        return query(core.network().admin()::listDegraded);
    }

    @Override
    public CompletableFuture<ClusterStatistics> describeStatistics() {
        return query(core.network().admin()::describeStatistics);
    }

    @Override
    public CompletableFuture<Map<Integer, PartitionTiers>> describeTiers(String topic) {
        Objects.requireNonNull(topic, "the name of a topic must not be null");
        return query(broker -> core.network().admin().describeTiers(broker, topic));
    }

    @Override
    public CompletableFuture<LagReport> describeLag(LagQuery query) {
        Objects.requireNonNull(query, "the query must not be null");
        return query(broker -> core.network().admin().describeLag(broker, query));
    }

    @Override
    public CompletableFuture<FeatureLevels> describeFeatures() {
        return query(core.network().admin()::describeFeatures);
    }

    @Override
    public CompletableFuture<FeatureLevels> finaliseFeatureLevel(int level) {
        return command(broker -> core.network().admin().finaliseFeatures(broker, level));
    }

    @Override
    public CompletableFuture<EnabledTiering> enableTiering(String location, String endpoint, String region) {
        return command(broker -> core.network().admin().enableTiering(broker, location, endpoint, region));
    }

    @Override
    public CompletableFuture<TieringState> describeTiering() {
        return query(core.network().admin().tiering()::describe);
    }

    @Override
    public CompletableFuture<TieringState> enableBackup() {
        return command(broker -> core.network().admin().tiering().setBackup(broker, true));
    }

    @Override
    public CompletableFuture<TieringState> disableBackup() {
        return command(broker -> core.network().admin().tiering().setBackup(broker, false));
    }

    @Override
    public CompletableFuture<TieringState> moveTier(String location, String endpoint, String region, String envPrefix) {
        return command(broker -> core.network().admin().tiering().move(broker, location, endpoint, region, envPrefix));
    }

    @Override
    public CompletableFuture<QuorumDescription> describeVoters() {
        return query(core.network().admin()::describeVoters);
    }

    @Override
    public CompletableFuture<QuorumDescription> addVoter(int brokerId) {
        return command(broker -> core.network().admin().changeVoters(broker, brokerId, 0));
    }

    @Override
    public CompletableFuture<QuorumDescription> removeVoter(int brokerId) {
        return command(broker -> core.network().admin().changeVoters(broker, 0, brokerId));
    }

    @Override
    public CompletableFuture<QuorumDescription> replaceVoter(int oldBrokerId, int newBrokerId) {
        return command(broker -> core.network().admin().changeVoters(broker, newBrokerId, oldBrokerId));
    }

    @Override
    public CompletableFuture<List<PartitionReplicas>> describeReplicas(String topic, Collection<Integer> partitions) {
        Objects.requireNonNull(topic, "the name of a topic must not be null");
        List<Integer> indexes = List.copyOf(partitions);
        return query(broker -> core.network().admin().describeReplicas(broker, topic, indexes));
    }

    @Override
    public CompletableFuture<RecoveryOutcome> planRecovery(PartitionRecovery recovery) {
        return recover(recovery, true, true).thenApply(RecoveryOutcome.WithGap::outcome);
    }

    @Override
    public CompletableFuture<RecoveryOutcome> recoverPartition(PartitionRecovery recovery) {
        return recover(recovery, true, false).thenApply(RecoveryOutcome.WithGap::outcome);
    }

    @Override
    public CompletableFuture<RecoveryOutcome.WithGap> recover(PartitionRecovery recovery, boolean gap, boolean dryRun) {
        Objects.requireNonNull(recovery, "the recovery must not be null");
        Function<BrokerAddress, CompletableFuture<AdminCalls.Indexed<RecoveryOutcome.WithGap>>> call =
                broker -> core.network().admin().recoverPartition(broker, recovery, gap, dryRun);
        return handOver(
                recovery.version() == 0 ? core.changeOnAny(call) : core.changeOnAny(ErrorReason.STALE_VERSION, call));
    }

    @Override
    public CompletableFuture<ReassignmentOutcome> planReassignment(TopicPartition partition, List<Integer> replicas) {
        return reassign(partition, replicas, true);
    }

    @Override
    public CompletableFuture<ReassignmentOutcome> reassign(TopicPartition partition, List<Integer> replicas) {
        return reassign(partition, replicas, false);
    }

    private CompletableFuture<ReassignmentOutcome> reassign(
            TopicPartition partition, List<Integer> replicas, boolean dryRun) {
        Objects.requireNonNull(partition, "the partition must not be null");
        List<Integer> wanted = List.copyOf(replicas);
        return change(broker -> core.network().admin().reassign(broker, partition, wanted, dryRun));
    }

    @Override
    public CompletableFuture<ReassignmentOutcome> cancelReassignment(TopicPartition partition) {
        Objects.requireNonNull(partition, "the partition must not be null");
        return change(broker -> core.network().admin().cancelReassignment(broker, partition));
    }

    @Override
    public CompletableFuture<List<ReassignmentDescription>> listReassignments() {
        return query(core.network().admin()::listReassignments);
    }

    @Override
    public CompletableFuture<DecommissionProgress> planDecommission(int brokerId) {
        return change(broker -> core.network().admin().decommission(broker, brokerId, 0, 0, true));
    }

    @Override
    public CompletableFuture<DecommissionProgress> decommissionBroker(int brokerId, int mostMoving) {
        return decommissionBroker(brokerId, mostMoving, 0);
    }

    @Override
    public CompletableFuture<DecommissionProgress> decommissionBroker(int brokerId, int mostMoving, long throttle) {
        if (mostMoving < 0) {
            throw new IllegalArgumentException(
                    "the number of concurrent moves must not be negative, but is " + mostMoving);
        }
        return change(broker -> core.network().admin().decommission(broker, brokerId, mostMoving, throttle, false));
    }

    @Override
    public CompletableFuture<RebalancePlan> planRebalance() {
        return query(core.network().admin()::planRebalance);
    }

    @Override
    public CompletableFuture<MoveBatchOutcome> reassignBatch(MoveBatch batch) {
        return change(broker -> core.network().admin().reassignBatch(broker, batch));
    }

    private <T> CompletableFuture<T> query(Function<BrokerAddress, CompletableFuture<T>> call) {
        return core.callbacks().handOver(core.onAny(call));
    }

    /** For a change whose response has no metadata index. */
    private <T> CompletableFuture<T> command(Function<BrokerAddress, CompletableFuture<T>> call) {
        return core.callbacks().handOver(core.changeOnAny(call));
    }

    private <T> CompletableFuture<T> change(Function<BrokerAddress, CompletableFuture<AdminCalls.Indexed<T>>> call) {
        return handOver(core.changeOnAny(call));
    }

    private <T> CompletableFuture<T> handOver(CompletableFuture<AdminCalls.Indexed<T>> call) {
        return core.callbacks().handOver(call.thenApply(changed -> {
            core.changedAt(changed.index());
            return changed.value();
        }));
    }

    @Override
    public CompletableFuture<List<GroupSummary>> listGroups() {
        return core.callbacks().handOver(groups.list());
    }

    @Override
    public CompletableFuture<GroupDescription> describeGroup(String group) {
        return core.callbacks().handOver(groups.describe(group));
    }

    @Override
    public CompletableFuture<GroupStatus> describeGroupStatus(String group) {
        return core.callbacks().handOver(groups.status(group));
    }

    @Override
    public CompletableFuture<Boolean> removeGroupMember(String group, String member) {
        return core.callbacks().handOver(groups.removeMember(group, member));
    }

    @Override
    public CompletableFuture<OffsetPlan> planReset(String group, Collection<String> topics, Position position) {
        return core.callbacks().handOver(groups.planReset(group, List.copyOf(topics), position));
    }

    @Override
    public CompletableFuture<Void> applyReset(OffsetPlan plan) {
        return core.callbacks().handOver(groups.applyReset(plan).thenRun(() -> {}));
    }

    @Override
    public CompletableFuture<Void> deleteGroup(String group) {
        return core.callbacks().handOver(groups.delete(group).thenRun(() -> {}));
    }

    @Override
    public QueueAdmin queues() {
        return new ClusterQueues(core, groups);
    }

    @Override
    public CompletableFuture<List<TransactionSummary>> listTransactions(TransactionQuery query) {
        return core.callbacks().handOver(transactions.list(query));
    }

    @Override
    public CompletableFuture<TransactionDescription> describeTransaction(String transactionalId) {
        return core.callbacks().handOver(transactions.describe(transactionalId));
    }

    @Override
    public CompletableFuture<Boolean> abortTransaction(String transactionalId, long number) {
        return core.callbacks().handOver(transactions.abort(transactionalId, number));
    }

    @Override
    public CompletableFuture<Map<Integer, BlockingTransaction>> blockingTransactions(String topic) {
        return core.callbacks().handOver(transactions.blocking(topic));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ListedOffset>> listOffsets(Map<TopicPartition, Position> positions) {
        return core.callbacks().handOver(offsets.locate(Map.copyOf(positions)));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Backlog>> backlog(Map<TopicPartition, Position> positions) {
        return core.callbacks().handOver(offsets.askLeaders(Map.copyOf(positions), Function.identity()));
    }
}

package io.thalweg.broker.rpc.admin;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.planning.AlterationPlan;
import io.thalweg.metadata.planning.AlterationPlanner;
import io.thalweg.proto.v1.DescribePartitionsRequest;
import io.thalweg.proto.v1.DescribePartitionsResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.KeySample;
import io.thalweg.proto.v1.PartitionPositions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a topic gets more partitions. The first matching row applies:
 *
 * <table>
 *   <caption>The rules</caption>
 *   <tr><td>copied splits, or a topic that is marked as keyless<td>accepted
 *   <tr><td>{@code key.order=none} without an index, or force while the level lacks that setting<td>no order
 *   <tr><td>a restore or a mirror, which must follow its source<td>no order
 *   <tr><td>marked as keyed, and a split is possible<td>a split
 *   <tr><td>a {@link KeySampler} reads all records and finds no key, and no undo can show others<td>accepted
 *   <tr><td>a split is possible: a multiple of the count, unless compacted without an index<td>a split
 *   <tr><td>otherwise<td>rejected
 * </table>
 *
 * @param pause delays the next attempt
 * @param clientId that of the caller
 */
public record GrowthGuard(ImageView view, LeaderAsker leaders, Executor pause, String clientId)
        implements TopicRules.Growth {

    /** Every release sends these. The guard prevents a mistake; it is no permission, so they need no proof. */
    private static final Set<String> COPYING_CLIENTS = Set.of("thalweg-cli-mirror", "thalweg-cli-restore");

    /** With the pauses, they outlast an ordinary failover. */
    private static final int ATTEMPTS = 5;

    private static final Executor PAUSE =
            CompletableFuture.delayedExecutor(750, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

    /** To be called in the context of the request. */
    public static GrowthGuard forCaller(ImageView view, LeaderAsker leaders) {
        return new GrowthGuard(view, leaders, PAUSE, Caller.current().client().clientId());
    }

    @Override
    public CompletableFuture<GrowthTerms> terms(AlterationPlan.Planned plan, boolean force) {
        Topic before = plan.before();
        Topic after = plan.after();
        GrowthTerms planned = plan.command().growth();
        KeyMark mark = before.growth().mark();
        if (plan.command().added().isEmpty() || planned.kind() == GrowthTerms.Kind.COPIED || mark == KeyMark.KEYLESS) {
            return CompletableFuture.completedFuture(planned);
        }
        if (COPYING_CLIENTS.contains(clientId)
                || TopicNames.isMirrorState(before.name())
                || (!after.config().keyOrder() && !after.config().keyIndex())
                || (force && !hasSetting())) {
            return CompletableFuture.completedFuture(GrowthTerms.PLAIN);
        }
        boolean splits = canSplit(after)
                && after.partitions().size() % before.partitions().size() == 0;
        if (splits && mark == KeyMark.KEYED) {
            return CompletableFuture.completedFuture(GrowthTerms.FENCED);
        }
        Map<Integer, KeySample> samples = new ConcurrentHashMap<>();
        return sample(before, samples, ATTEMPTS).thenCompose(_ -> {
            String objection = objection(before, after, samples);
            if (objection == null) {
                return CompletableFuture.completedFuture(mark == KeyMark.KEYED ? GrowthTerms.PLAIN : planned);
            }
            return splits
                    ? CompletableFuture.completedFuture(GrowthTerms.FENCED)
                    : CompletableFuture.failedFuture(rejection(before, after, objection));
        });
    }

    /** Whether a multiple of the count keeps the order of keys. No other place accepts a split. */
    private boolean canSplit(Topic after) {
        return hasSetting()
                && (after.config().keyIndex() || !after.config().cleanupPolicy().compacts());
    }

    private boolean hasSetting() {
        return view.image().counters().featureLevel() >= FeatureLevel.KEY_ORDER;
    }

    private CompletableFuture<Void> sample(Topic topic, Map<Integer, KeySample> samples, int attempts) {
        ClusterImage image = view.image();
        ByteString id = ByteString.copyFrom(topic.id().toBytes());
        Map<Endpoint, DescribePartitionsRequest.Builder> requests = new HashMap<>();
        for (int index : unsampled(topic, samples)) {
            Partition partition = image.partition(new PartitionId(topic.id(), index));
            BrokerId leaderId = partition == null ? null : partition.leader();
            Broker leader = leaderId == null ? null : image.broker(leaderId);
            Endpoint peer = leader == null ? null : leader.listener(PeerSettings.LISTENER);
            if (peer != null) {
                requests.computeIfAbsent(peer, _ -> DescribePartitionsRequest.newBuilder())
                        .addPartitions(index);
            }
        }
        var responses = requests.entrySet().stream()
                .map(each -> leaders.ask(
                                each.getKey(),
                                each.getValue()
                                        .setTopicId(id)
                                        .setSampleKeys(true)
                                        .build())
                        .exceptionally(_ -> DescribePartitionsResponse.getDefaultInstance())
                        .thenAccept(response -> response.getPositionsList().forEach(log -> add(log, samples))))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(responses).thenCompose(_ -> {
            boolean decided = samples.values().stream().anyMatch(KeySampler::isConclusive)
                    || samples.size() == topic.partitions().size();
            return decided || attempts == 1
                    ? CompletableFuture.allOf()
                    : CompletableFuture.allOf().thenComposeAsync(_ -> sample(topic, samples, attempts - 1), pause);
        });
    }

    private void add(PartitionPositions log, Map<Integer, KeySample> samples) {
        if (log.getKeys() != KeySample.KEY_SAMPLE_UNSPECIFIED && log.getKeys() != KeySample.UNRECOGNIZED) {
            samples.put(log.getPartition(), log.getKeys());
        } else if (!hasSetting() && !log.hasError() && log.getLogStart() == log.getLogEnd()) {
            // A leader of release 0.6.0 takes no samples.
            samples.put(log.getPartition(), KeySample.KEY_SAMPLE_NO_RECORDS);
        }
    }

    private static List<Integer> unsampled(Topic topic, Map<Integer, KeySample> samples) {
        return IntStream.range(0, topic.partitions().size())
                .filter(index -> !samples.containsKey(index))
                .boxed()
                .toList();
    }

    private @Nullable String objection(Topic before, Topic after, Map<Integer, KeySample> samples) {
        if (after.config().cleanupPolicy().compacts()
                && samples.values().stream().anyMatch(sample -> sample != KeySample.KEY_SAMPLE_NO_RECORDS)) {
            return "it is compacted and has records. No tombstone would reach the old value of a moved key.";
        }
        if (samples.containsValue(KeySample.KEY_SAMPLE_KEYS)) {
            return "it has records with keys. Consumers could get a moved key's new records before the old ones.";
        }
        if (samples.containsValue(KeySample.KEY_SAMPLE_NO_KEYS_IN_PART)) {
            return "it is too large to check for keys. The first " + (KeySampler.MAX_BYTES >> 20) + " MiB of a leader"
                    + " have none.";
        }
        ClusterImage image = view.image();
        if (before.partitions().stream()
                .map(image::partition)
                .anyMatch(partition -> partition != null && partition.hiddenTo() > partition.trimmedTo())) {
            return "an undo can bring back deleted records, which may have keys. Retry when `thalweg undo list`"
                    + " shows no such deletion.";
        }
        List<Integer> unknown = unsampled(before, samples);
        return unknown.isEmpty()
                ? null
                : "no leader has told whether the records of partition " + unknown.getFirst() + " have keys. Retry"
                        + " when that partition is readable" + (hasSetting() ? "." : ", and its broker is upgraded.");
    }

    private String safeCounts(Topic before, Topic after) {
        if (canSplit(after)) {
            return " "
                    + AlterationPlanner.nearestCounts(
                            before.partitions().size(), after.partitions().size());
        }
        return hasSetting() && !after.config().keyIndex()
                ? " Set " + TopicConfig.KEY_INDEX + "=true first, and it can grow to a multiple."
                : "";
    }

    private RejectedException rejection(Topic before, Topic after, String objection) {
        String waiver = hasSetting()
                ? TopicConfig.KEY_ORDER + "=none"
                : "`thalweg topic alter --force` (from feature level " + FeatureLevel.KEY_ORDER + ": "
                        + TopicConfig.KEY_ORDER + "=none)";
        // A status keeps only the first 400 characters.
        String message = "Topic " + after.name() + " cannot get more partitions, because " + objection
                + safeCounts(before, after)
                + " You can copy it by key with `thalweg topic copy`, or waive the order with " + waiver + ".";
        return new RejectedException(
                new Failure(ErrorReason.ERROR_REASON_INVALID_CONFIG, message, Map.of("key", TopicConfig.KEY_ORDER)));
    }
}

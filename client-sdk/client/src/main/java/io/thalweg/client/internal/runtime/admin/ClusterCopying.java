package io.thalweg.client.internal.runtime.admin;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.admin.CreatedTopic;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.admin.group.GroupSummary;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.OffsetRun;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.batching.FetchedBatch;
import io.thalweg.client.internal.batching.Interrupts;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.CoordinatorRoute;
import io.thalweg.client.internal.runtime.port.CopyCalls;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;

/** {@link Copying} by calls to brokers. */
public final class ClusterCopying implements Copying {

    private static final String COORDINATOR_TOPIC = "__coordinator";

    /** A commit is one batch, and each position may have 4,096 characters of metadata. */
    private static final int POSITIONS_IN_A_CALL = 64;

    private final ClientCore core;
    private final CopyCalls calls;
    private final boolean retries;

    public ClusterCopying(ClientCore core) {
        this(core, true);
    }

    private ClusterCopying(ClientCore core, boolean retries) {
        this.core = core;
        this.calls = core.network().copies();
        this.retries = retries;
    }

    @Override
    public StoredLogs withoutRetries() {
        return new ClusterCopying(core, false);
    }

    @Override
    public ListedOffset ends(LogName log) {
        return onLeader(
                        log,
                        leader -> core.network()
                                .reads()
                                .listOffset(leader, log.topicId(), log.partition(), Position.latest()))
                .listed();
    }

    @Override
    public List<StoredBatch> read(LogName log, long offset, long epochBefore) {
        return read(log, offset, epochBefore, 0);
    }

    @Override
    public List<StoredBatch> read(LogName log, long offset, long epochBefore, int maxBytes) {
        return stored(readSource(log, offset, epochBefore, maxBytes).batches());
    }

    @Override
    public long expiredEnd(LogName log, long offset) {
        return onLeader(log, leader -> calls.read(leader, log, offset, -1, 1, false))
                .expiredEnd();
    }

    @Override
    public SourceRead readSource(LogName log, long offset, long epochBefore, int maxBytes) {
        CopyCalls.Fetched fetched =
                onLeader(log, leader -> calls.read(leader, log, offset, epochBefore, maxBytes, false));
        return new SourceRead(parse(log, fetched.batches(), fetched.transactionNumbers()), fetched.compactedEnd());
    }

    @Override
    public SourceRead readCut(ClusterCut cut, LogName log, long offset, int maxBytes) {
        CopyCalls.Fetched fetched = onLeader(log, leader -> calls.read(leader, log, offset, -1, maxBytes, true));
        Set<Long> undecided = Set.copyOf(fetched.undecidedOffsets());
        List<SourceBatch> batches = parse(log, fetched.batches(), fetched.transactionNumbers()).stream()
                .takeWhile(each -> !undecided.contains(each.batch().offset()) || !cut.contains(log, each))
                .toList();
        return new SourceRead(batches, fetched.compactedEnd());
    }

    @Override
    public Optional<ClusterCut> cut(Map<String, UUID> topics) {
        return cut(topics, CopyCalls.CutScope.COMPLETE);
    }

    @Override
    public Optional<ClusterCut> partialCut(Map<String, UUID> topics) {
        return cut(topics, CopyCalls.CutScope.AVAILABLE_LOGS);
    }

    @Override
    public Optional<ClusterCut> cutOfLogs(Map<String, UUID> topics) {
        return cut(topics, CopyCalls.CutScope.AVAILABLE_LOGS_ONLY);
    }

    private Optional<ClusterCut> cut(Map<String, UUID> topics, CopyCalls.CutScope scope) {
        return Optional.of(await(core.onAny(broker -> calls.cut(broker, topics, scope))));
    }

    @Override
    public void awaitCommit(LogName log, long offset, Duration atMost) {
        try {
            onLeader(log, leader -> calls.awaitCommit(leader, log, offset, atMost.toMillis()));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
        }
    }

    @Override
    public Appended append(LogName log, long logEnd, UUID sourceTopicId, List<StoredBatch> batches, long fillTo) {
        return append(log, logEnd, sourceTopicId, batches, fillTo, 0);
    }

    @Override
    public Appended append(
            LogName log, long logEnd, UUID sourceTopicId, List<StoredBatch> batches, long fillTo, long fillTimeMillis) {
        return onLeader(
                log, leader -> calls.append(leader, log, logEnd, sourceTopicId, batches, fillTo, fillTimeMillis));
    }

    @Override
    public void startAtEnd(LogName log, long logEnd) {
        onLeader(log, leader -> calls.startAtEnd(leader, log, logEnd));
    }

    @Override
    public boolean compact(LogName log, long logEnd) {
        return onLeader(log, leader -> calls.compact(leader, log, logEnd));
    }

    @Override
    public Optional<Copied> lastCopied(LogName log) {
        return onLeader(log, leader -> calls.lastCopied(leader, log));
    }

    @Override
    public List<StoredBatch> split(LogName log, byte[] batches) {
        return stored(parse(log, ByteBuffer.wrap(batches), List.of()));
    }

    private static List<StoredBatch> stored(List<SourceBatch> batches) {
        return batches.stream().map(SourceBatch::batch).collect(Collectors.toCollection(ArrayList::new));
    }

    private static List<SourceBatch> parse(LogName log, ByteBuffer content, List<Long> transactionNumbers) {
        int at = content.arrayOffset() + content.position();
        int end = at + content.remaining();
        byte[] batches = content.array();
        var seed = new BatchSeed(log.topicId(), log.partition().partition());
        List<SourceBatch> found = new ArrayList<>();
        while (at < end) {
            FetchedBatch batch = FetchedBatch.at(batches, at, end, log.partition());
            batch.verify(seed, log.partition());
            var stored = new StoredBatch(
                    batch.baseOffset(),
                    batch.nextOffset(),
                    batch.recordCount(),
                    batch.leaderEpoch(),
                    batch.appendTime(),
                    batch.isControl(),
                    batch.producerId() < 0 ? batch.baseSequence() : -1,
                    ByteBuffer.wrap(batches, at, batch.length()));
            long number = transactionNumbers.isEmpty() ? 0 : transactionNumbers.get(found.size());
            found.add(number == 0 ? SourceBatch.plain(stored) : new SourceBatch(stored, batch.producerId(), number));
            at += batch.length();
        }
        return found;
    }

    @Override
    public List<TopicSummary> topics() {
        return await(core.onAny(broker -> shardCount(broker)
                .thenCompose(fresh -> core.network().admin().listTopics(broker, false, core.knownIndex()))));
    }

    /** To look up a name, a broker brings its image up to date. 0 if there are no groups, or the user may not know. */
    private CompletableFuture<Integer> shardCount(BrokerAddress broker) {
        return core.network()
                .admin()
                .describeTopic(broker, COORDINATOR_TOPIC)
                .thenApply(topic -> topic.partitions().size())
                .exceptionally(failure -> {
                    ThalwegException cause = ThalwegException.from(failure);
                    if (cause.reason() != ErrorReason.TOPIC_NOT_FOUND && cause.reason() != ErrorReason.FORBIDDEN) {
                        throw cause;
                    }
                    return 0;
                });
    }

    @Override
    public CreatedTopic attachTopic(NewTopic topic, byte[] source) {
        var created = await(core.changeOnAny(broker -> core.network().admin().attachTopic(broker, topic, source)));
        core.changedAt(created.index());
        return created.value();
    }

    @Override
    public void copySplits(String topic, int partitions, List<TopicSplit> splits) {
        core.changedAt(await(core.changeOnAny(
                broker -> core.network().admin().defaults().copySplits(broker, topic, partitions, splits))));
    }

    @Override
    public List<String> groups() {
        return await(new ClusterAdmin(core).listGroups()).stream()
                .map(GroupSummary::group)
                .toList();
    }

    @Override
    public Map<TopicPartition, CommittedOffset> positions(String group, Map<String, UUID> topics) {
        try {
            return await(core.call(
                            new CoordinatorRoute(core, group),
                            coordinator -> core.network().groups().describe(coordinator, group, topics)))
                    .description()
                    .committed();
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.GROUP_NOT_FOUND) {
                throw e;
            }
            return Map.of();
        }
    }

    @Override
    public void place(String group, Map<TopicPartition, CommittedOffset> positions, Map<String, UUID> topics) {
        var route = new CoordinatorRoute(core, group);
        var all = List.copyOf(positions.entrySet());
        for (int from = 0; from < all.size(); from += POSITIONS_IN_A_CALL) {
            Map<TopicPartition, CommittedOffset> part =
                    all.subList(from, Math.min(all.size(), from + POSITIONS_IN_A_CALL)).stream()
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
            await(core.change(route, coordinator -> core.network().groups().reset(coordinator, group, part, topics)));
        }
    }

    @Override
    public ExportedAccess exportAccess() {
        return await(core.onAny(broker -> shardCount(broker).thenCompose(fresh -> calls.exportAccess(broker))));
    }

    @Override
    public List<String> importAccess(ExportedAccess access) {
        Set<String> kept = new TreeSet<>();
        for (CopyCalls.ImportStep step : calls.importSteps(access)) {
            boolean expired = step.expiresMillis() != 0
                    && step.expiresMillis() <= core.clocks().nowMillis();
            if (expired || kept.contains(step.user())) {
                continue;
            }
            try {
                core.changedAt(await(core.changeOnAny(step.call())));
            } catch (ThalwegException e) {
                if (e.reason() != ErrorReason.USER_EXISTS) {
                    throw e;
                }
                kept.add(step.user());
            }
        }
        return List.copyOf(kept);
    }

    @Override
    public int replaceAccess(ExportedAccess current, ExportedAccess wanted) {
        int requests = 0;
        for (CopyCalls.ImportStep step : calls.replaceSteps(current, wanted)) {
            if (step.expiresMillis() == 0
                    || step.expiresMillis() > core.clocks().nowMillis()) {
                core.changedAt(await(core.changeOnAny(step.call())));
                requests++;
            }
        }
        return requests;
    }

    /** A retry asks for the brokers again, so a broker that has died is awaited only until it is fenced. */
    @Override
    public void awaitMirrorFence() {
        await(core.onAny(any -> calls.awaitMirrorFence(any)
                .thenCompose(active -> CompletableFuture.allOf(
                        active.stream().map(this::awaitMirrorFence).toArray(CompletableFuture<?>[]::new)))
                .thenApply(all -> true)));
    }

    private CompletableFuture<List<Integer>> awaitMirrorFence(int broker) {
        BrokerAddress address = core.watch().view().liveAddress(broker);
        return address == null
                ? CompletableFuture.failedFuture(
                        ThalwegException.of(ErrorReason.UNREACHABLE, "broker " + broker + " has no known address"))
                : core.watch().unlessFenced(address, calls.awaitMirrorFence(address));
    }

    @Override
    public void labelFailures(String cluster) {
        core.labelFailures(cluster);
    }

    @Override
    public List<AccessRule> skippedRules(ExportedAccess access) {
        return calls.skippedRules(access);
    }

    @Override
    public QueueState exportQueue(String group, LogName log) {
        return await(core.onAny(broker -> calls.exportQueue(broker, group, log)));
    }

    @Override
    public boolean importQueue(
            String group, LogName log, QueueState state, List<OffsetRun> runs, long readPosition, boolean replace) {
        return await(core.onAny(broker -> calls.importQueue(broker, group, log, state, runs, readPosition, replace)));
    }

    @Override
    public void holdQueue(String group, LogName log) {
        await(core.onAny(broker -> calls.holdQueue(broker, group, log)));
    }

    private <T> T onLeader(LogName log, Function<BrokerAddress, CompletableFuture<T>> call) {
        return await(retries ? core.onLeader(log.partition(), call) : core.onLeaderOnce(log.partition(), call));
    }

    private static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw ThalwegException.from(e);
        } catch (InterruptedException e) {
            throw Interrupts.whileWaitingFor("the cluster", true);
        }
    }
}

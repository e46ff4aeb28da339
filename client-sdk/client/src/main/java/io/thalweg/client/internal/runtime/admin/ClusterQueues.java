package io.thalweg.client.internal.runtime.admin;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.admin.queue.QueueDescription;
import io.thalweg.client.api.admin.queue.QueueStatus;
import io.thalweg.client.api.admin.queue.QueueSummary;
import io.thalweg.client.api.admin.queue.ScheduledJob;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.port.QueueAdminCalls;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of the admin service that deals with queues. */
record ClusterQueues(ClientCore core, GroupAdmin groups) implements QueueAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterQueues.class);
    private static final int MAX_PAGE_JOBS = 1_000;
    private static final int RESET_TO_TIME_LEVEL = 4;

    @Override
    public CompletableFuture<Boolean> create(String group, Map<String, String> settings) {
        requireName(group);
        Map<String, String> wanted = Map.copyOf(settings);
        return change(broker -> calls().create(broker, group, wanted));
    }

    @Override
    public CompletableFuture<Map<String, String>> alter(String group, Map<String, String> settings, Set<String> reset) {
        requireName(group);
        Map<String, String> set = Map.copyOf(settings);
        Set<String> unset = Set.copyOf(reset);
        return change(broker -> calls().alter(broker, group, set, unset));
    }

    @Override
    public CompletableFuture<List<QueueSummary>> list() {
        return listStatus()
                .thenApply(all -> all.stream().map(QueueStatus::queue).toList());
    }

    @Override
    public CompletableFuture<List<QueueStatus<QueueSummary>>> listStatus() {
        return core.callbacks().handOver(pages("", true, new ArrayList<>()));
    }

    @Override
    public CompletableFuture<List<String>> listNames() {
        return core.callbacks()
                .handOver(pages("", false, new ArrayList<>())
                        .thenApply(queues -> queues.stream()
                                .map(each -> each.queue().group())
                                .toList()));
    }

    private CompletableFuture<List<QueueStatus<QueueSummary>>> pages(
            String after, boolean withFigures, List<QueueStatus<QueueSummary>> listed) {
        return core.onAny(broker -> calls().list(broker, after, withFigures)).thenCompose(page -> {
            listed.addAll(page.queues());
            return page.more() && !page.queues().isEmpty()
                    ? pages(listed.get(listed.size() - 1).queue().group(), withFigures, listed)
                    : CompletableFuture.completedFuture(List.copyOf(listed));
        });
    }

    @Override
    public CompletableFuture<QueueDescription> describe(String group) {
        return core.callbacks().handOver(find(group, true));
    }

    @Override
    public CompletableFuture<QueueDescription> describeStored(String group) {
        return core.callbacks().handOver(find(group, false));
    }

    private CompletableFuture<QueueDescription> find(String group, boolean withFigures) {
        requireName(group);
        return core.onAny(broker -> calls().describe(broker, group, withFigures))
                .thenApply(QueueStatus::queue);
    }

    @Override
    public CompletableFuture<QueueStatus<QueueDescription>> describeStatus(String group) {
        requireName(group);
        return core.callbacks().handOver(core.onAny(broker -> calls().describe(broker, group, true)));
    }

    @Override
    public CompletableFuture<OffsetPlan> planReset(String group, Collection<String> topics, Position position) {
        Objects.requireNonNull(position, "the position must not be null");
        return plan(group, List.copyOf(topics), position, true);
    }

    @Override
    public CompletableFuture<OffsetPlan> planResetToTime(String group, Collection<String> topics, Instant time) {
        return plan(group, List.copyOf(topics), Position.time(time), false);
    }

    private CompletableFuture<OffsetPlan> plan(
            String group, List<String> topics, Position position, boolean carriesTime) {
        var found = topics.isEmpty() ? find(group, false) : findOrEmpty(group);
        return core.callbacks()
                .handOver(found.thenCompose(queue -> groups.planReset(group, queue.startOffsets(), topics, position))
                        .thenCompose(plan -> carriesTime && position instanceof Position.AtTime at
                                ? ends(plan).thenApply(ends -> PlanOrigins.remember(plan, at.time(), ends))
                                : CompletableFuture.completedFuture(PlanOrigins.remember(plan, null, Map.of()))));
    }

    private CompletableFuture<Map<TopicPartition, Long>> ends(OffsetPlan plan) {
        return groups.planReset(plan.group(), plan.to(), List.of(), Position.latest())
                .thenApply(OffsetPlan::to);
    }

    private CompletableFuture<QueueDescription> findOrEmpty(String group) {
        var empty = new QueueDescription(group, Map.of(), Map.of(), List.of(), List.of());
        return find(group, false)
                .exceptionallyCompose(problem -> ThalwegException.from(problem).reason() == ErrorReason.GROUP_NOT_FOUND
                        ? CompletableFuture.completedFuture(empty)
                        : CompletableFuture.failedFuture(problem));
    }

    private static boolean isScheduled(QueueDescription queue) {
        return "timestamp".equals(queue.settings().get("schedule"));
    }

    @Override
    public CompletableFuture<Void> applyReset(OffsetPlan plan, boolean force) {
        Objects.requireNonNull(plan, "the plan must not be null");
        var endsByTime = PlanOrigins.endsByTime(plan);
        return core.callbacks()
                .handOver(
                        endsByTime.isEmpty()
                                ? resetOffsets(plan, force)
                                : findOrEmpty(plan.group())
                                        .thenCompose(queue -> isScheduled(queue)
                                                ? resetToTimes(plan, endsByTime, force)
                                                : resetOffsets(plan, force)));
    }

    private CompletableFuture<Void> resetOffsets(OffsetPlan plan, boolean force) {
        return core.changeOnAny(broker -> calls().reset(broker, plan, null, Map.of(), force));
    }

    /** A request has one time, so a merged plan takes several. The first includes the partitions without a time. */
    private CompletableFuture<Void> resetToTimes(
            OffsetPlan plan, Map<Instant, Map<TopicPartition, Long>> endsByTime, boolean force) {
        Map<TopicPartition, Long> offsets = new HashMap<>(plan.to());
        endsByTime.values().forEach(ends -> offsets.keySet().removeAll(ends.keySet()));
        CompletableFuture<Void> done = CompletableFuture.allOf();
        for (var timed : endsByTime.entrySet()) {
            timed.getValue()
                    .keySet()
                    .forEach(partition -> offsets.put(partition, plan.to().get(partition)));
            var part = new OffsetPlan(plan.group(), plan.from(), offsets);
            offsets.clear();
            done = done.thenCompose(previous -> resetScheduled(part, timed.getKey(), timed.getValue(), force)
                    .exceptionallyCompose(problem -> resetAtLowerLevel(part, force, problem)));
        }
        return done;
    }

    /** Programs of 0.3.0 must keep working at feature level 3, which can store only an offset. */
    private CompletableFuture<Void> resetAtLowerLevel(OffsetPlan plan, boolean force, Throwable problem) {
        if (ThalwegException.from(problem).reason() != ErrorReason.FEATURE_LEVEL_UNSUPPORTED) {
            return CompletableFuture.failedFuture(problem);
        }
        return resetOffsets(plan, force)
                .thenRun(() -> LOG.warn(
                        "Scheduled queue {} was reset by offset and may repeat older jobs. To skip these jobs,"
                                + " finalize feature level 4 and repeat the reset.",
                        plan.group()));
    }

    @Override
    public CompletableFuture<Void> applyResetToTime(OffsetPlan plan, Instant time, boolean force) {
        Instant clamped = new Position.AtTime(time).time();
        return core.callbacks()
                .handOver(findOrEmpty(plan.group())
                        .thenCompose(queue -> isScheduled(queue)
                                ? ends(plan).thenCompose(ends -> resetScheduled(plan, clamped, ends, force))
                                : resetOffsets(plan, force)));
    }

    private CompletableFuture<Void> resetScheduled(
            OffsetPlan plan, Instant time, Map<TopicPartition, Long> ends, boolean force) {
        return core.onAny(core.network().admin()::describeFeatures).thenCompose(levels -> {
            // An older broker would ignore the time.
            if (levels.finalised() < RESET_TO_TIME_LEVEL) {
                throw ThalwegException.of(
                        ErrorReason.FEATURE_LEVEL_UNSUPPORTED,
                        "a reset of a scheduled queue to a time needs feature level " + RESET_TO_TIME_LEVEL
                                + "; finish the upgrade, or specify an offset",
                        Map.of("level", Integer.toString(RESET_TO_TIME_LEVEL)),
                        null);
            }
            return core.changeOnAny(broker -> calls().reset(broker, plan, time, ends, force));
        });
    }

    @Override
    public CompletableFuture<Void> delete(String group, boolean force) {
        requireName(group);
        return change(broker -> calls().delete(broker, group, force));
    }

    @Override
    public CompletableFuture<List<ScheduledJob>> listScheduled(
            String group, TopicPartition partition, long fromOffset, int limit) {
        requireName(group);
        Objects.requireNonNull(partition, "the partition must not be null");
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be positive, but is " + limit);
        }
        return core.callbacks().handOver(jobs(group, partition, fromOffset, limit, new ArrayList<>()));
    }

    private CompletableFuture<List<ScheduledJob>> jobs(
            String group, TopicPartition partition, long fromOffset, int limit, List<ScheduledJob> listed) {
        int wanted = Math.min(MAX_PAGE_JOBS, limit - listed.size());
        return core.onAny(broker -> calls().listScheduled(broker, group, partition, fromOffset, wanted))
                .thenCompose(page -> {
                    listed.addAll(page.jobs());
                    return page.nextOffset() < 0 || listed.size() >= limit
                            ? CompletableFuture.completedFuture(List.copyOf(listed))
                            : jobs(group, partition, page.nextOffset(), limit, listed);
                });
    }

    @Override
    public CompletableFuture<Boolean> cancelScheduled(String group, TopicPartition partition, long offset) {
        requireName(group);
        Objects.requireNonNull(partition, "the partition must not be null");
        return change(broker -> calls().cancelScheduled(broker, group, partition, offset));
    }

    private <T> CompletableFuture<T> change(Function<BrokerAddress, CompletableFuture<T>> call) {
        return core.callbacks().handOver(core.changeOnAny(call));
    }

    private QueueAdminCalls calls() {
        return core.network().admin().queues();
    }

    private static void requireName(String group) {
        Objects.requireNonNull(group, "the name of a queue must not be null");
    }
}

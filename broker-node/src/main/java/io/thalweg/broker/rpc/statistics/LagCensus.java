package io.thalweg.broker.rpc.statistics;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.CountRecordsResponse;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeLagResponse;
import io.thalweg.proto.v1.GroupLag;
import io.thalweg.proto.v1.GroupOffsets;
import io.thalweg.proto.v1.ReportGroupsResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Computes the lag of many groups in two rounds of calls: each coordinator returns the committed offsets of its groups,
 * then each leader counts the records after those offsets. Thread-safe, never blocks.
 */
public final class LagCensus {

    /** Whom to ask, and which groups and topics the answer may name. */
    record Scope(Predicate<BrokerId> coordinators, Predicate<String> groups, Predicate<String> topics) {}

    private final ImageView view;
    private final Function<Broker, BrokerReports> reports;
    private final Executor worker;

    public LagCensus(ImageView view, Function<Broker, BrokerReports> reports, Executor worker) {
        this.view = view;
        this.reports = reports;
        this.worker = worker;
    }

    /** Passes all groups of one coordinator, with their partitions, to the consumer, one page at a time. */
    public CompletableFuture<Void> coordinatedBy(BrokerId broker, Consumer<List<GroupLag>> found) {
        return pages("", new Scope(broker::equals, group -> true, topic -> true), found);
    }

    private CompletableFuture<Void> pages(String after, Scope scope, Consumer<List<GroupLag>> found) {
        var request = DescribeLagRequest.newBuilder().setPartitions(true).setAfter(after);
        return page(request.build(), scope).thenCompose(page -> {
            found.accept(page.getGroupsList());
            return page.getNextAfter().isEmpty() ? CompletableFuture.allOf() : pages(page.getNextAfter(), scope, found);
        });
    }

    CompletableFuture<DescribeLagResponse> page(DescribeLagRequest request, Scope scope) {
        Map<BrokerId, CompletableFuture<ReportGroupsResponse>> asked = new HashMap<>();
        for (Broker broker : view.image().brokers()) {
            if (scope.coordinators().test(broker.id())) {
                asked.put(broker.id(), reports.apply(broker).groups(request));
            }
        }
        return answered(asked)
                .thenComposeAsync(
                        told -> merge(request, scope, told.values())
                                .thenApply(page -> isComplete(request, told.values())
                                        ? page
                                        : page.toBuilder().setIncomplete(true).build()),
                        worker);
    }

    private CompletableFuture<DescribeLagResponse> merge(
            DescribeLagRequest request, Scope scope, Collection<ReportGroupsResponse> told) {
        NavigableMap<String, GroupOffsets> all = new TreeMap<>();
        told.forEach(report -> report.getGroupsList().forEach(group -> all.put(group.getGroup(), group)));
        // Only up to this name has every coordinator told all its groups.
        Optional<String> end = told.stream()
                .filter(ReportGroupsResponse::getMore)
                .map(report -> report.getGroups(report.getGroupsCount() - 1).getGroup())
                .min(Comparator.naturalOrder());
        end.ifPresent(name -> all.tailMap(name, false).clear());
        all.keySet().removeIf(scope.groups().negate());
        ClusterImage image = view.image();
        GroupPage page = new GroupPage(image, scope.topics(), false);
        Iterator<GroupOffsets> left = all.values().iterator();
        while (left.hasNext() && !page.isFull()) {
            page.add(left.next());
        }
        List<GroupOffsets> groups = page.groups();
        if (groups.isEmpty() && end.isPresent()) {
            // The caller may not see that name, so it cannot be told to go on from there.
            return page(request.toBuilder().setAfter(end.get()).build(), scope);
        }
        String next = left.hasNext() || end.isPresent()
                ? groups.get(groups.size() - 1).getGroup()
                : "";
        return count(image, groups, request.getPartitions())
                .thenApply(lags -> DescribeLagResponse.newBuilder()
                        .addAllGroups(lags)
                        .setNextAfter(next)
                        .build());
    }

    private CompletableFuture<List<GroupLag>> count(
            ClusterImage image, List<GroupOffsets> groups, boolean withPartitions) {
        LagTable table = new LagTable(image, groups);
        Map<BrokerId, CompletableFuture<CountRecordsResponse>> asked = new HashMap<>();
        table.forEachQuestion((leader, question) -> asked.put(
                leader,
                reports.apply(Objects.requireNonNull(image.broker(leader))).count(question)));
        return answered(asked).thenApplyAsync(counts -> table.sum(counts, withPartitions), worker);
    }

    private boolean isComplete(DescribeLagRequest request, Collection<ReportGroupsResponse> told) {
        Topic topic = view.image().topic(GroupCoordinators.TOPIC);
        if (topic == null) {
            return true;
        }
        int shards = topic.partitions().size();
        Set<Integer> answered = new HashSet<>();
        told.forEach(report -> answered.addAll(report.getShardsList()));
        IntStream needed = request.getGroupsCount() == 0
                ? IntStream.range(0, shards)
                : request.getGroupsList().stream().mapToInt(name -> new GroupId(name).coordinatorPartition(shards));
        return needed.allMatch(answered::contains);
    }

    /** Completes when all calls have ended, with the answers of those that did not fail. */
    static <T> CompletableFuture<Map<BrokerId, T>> answered(Map<BrokerId, CompletableFuture<T>> calls) {
        return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
                .handle((ended, problem) -> {
                    Map<BrokerId, T> answers = new HashMap<>();
                    calls.forEach((broker, call) -> {
                        if (!call.isCompletedExceptionally()) {
                            answers.put(broker, call.join());
                        }
                    });
                    return answers;
                });
    }
}

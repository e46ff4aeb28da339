package io.thalweg.broker.rpc.statistics;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.DescribeTopicUsageResponse;
import io.thalweg.proto.v1.TopicUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Sums the topic usage that the brokers report, with one call to each broker. Thread-safe, never blocks. */
public final class TopicUsageCensus {
    private final ImageView view;
    private final Function<Broker, BrokerReports> reports;
    private final Executor worker;

    public TopicUsageCensus(ImageView view, Function<Broker, BrokerReports> reports, Executor worker) {
        this.view = view;
        this.reports = reports;
        this.worker = worker;
    }

    /** Returns the topics that a request selects. */
    static Stream<Topic> topics(ClusterImage image, DescribeTopicUsageRequest request) {
        return request.getTopic().isEmpty()
                ? image.topics().stream().filter(topic -> !topic.hidden())
                : Stream.ofNullable(image.topic(request.getTopic()));
    }

    CompletableFuture<DescribeTopicUsageResponse> describe(
            DescribeTopicUsageRequest request, Predicate<String> visible) {
        ClusterImage image = view.image();
        List<CompletableFuture<DescribeTopicUsageResponse>> asked = image.brokers().stream()
                .sorted(Comparator.comparing(Broker::id))
                .map(broker -> reports.apply(broker)
                        .topicUsage(request)
                        .exceptionally(unavailable -> DescribeTopicUsageResponse.getDefaultInstance()))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(
                        all -> sum(
                                topics(image, request).map(Topic::name).filter(visible),
                                asked.stream().map(CompletableFuture::join).toList()),
                        worker);
    }

    private static DescribeTopicUsageResponse sum(Stream<String> names, List<DescribeTopicUsageResponse> reported) {
        Map<String, TopicUsage.Builder> sums = new TreeMap<>();
        names.forEach(name -> sums.put(name, TopicUsage.newBuilder().setTopic(name)));
        var response = DescribeTopicUsageResponse.newBuilder();
        for (DescribeTopicUsageResponse report : reported) {
            response.addAllStartedAtMillis(report.getStartedAtMillisList());
            report.getTopicsList()
                    .forEach(share -> sums.computeIfPresent(share.getTopic(), (name, sum) -> add(sum, share)));
        }
        sums.values().forEach(response::addTopics);
        return response.build();
    }

    private static TopicUsage.Builder add(TopicUsage.Builder sum, TopicUsage share) {
        return sum.setCountedPartitions(sum.getCountedPartitions() + share.getCountedPartitions())
                .setSizeBytes(sum.getSizeBytes() + share.getSizeBytes())
                .setRecords(sum.getRecords() + share.getRecords())
                .setRecordsIn(sum.getRecordsIn() + share.getRecordsIn())
                .setBytesIn(sum.getBytesIn() + share.getBytesIn())
                .setRecordsOut(sum.getRecordsOut() + share.getRecordsOut())
                .setBytesOut(sum.getBytesOut() + share.getBytesOut());
    }
}

package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.ShareLeaderMeters;
import io.thalweg.broker.metrics.named.QueueMeters;
import io.thalweg.broker.metrics.named.QueueSample;
import io.thalweg.broker.metrics.named.SeriesLimit;
import io.thalweg.broker.rpc.queue.admin.QueueAdminEndpoint;
import io.thalweg.broker.rpc.queue.admin.QueueCensus;
import io.thalweg.broker.rpc.queue.admin.QueueGuard;
import io.thalweg.broker.rpc.queue.admin.QueueHints;
import io.thalweg.broker.rpc.queue.admin.QueueUpkeep;
import io.thalweg.metadata.model.BrokerId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Puts together the administration of queues: the admin service, the meters and the periodic upkeep. */
final class NodeQueueAdmin {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

    private NodeQueueAdmin() {}

    static BindableService service(ClientServices.Sources sources, NodeQueues queues, LongSupplier wallMillis) {
        return new QueueAdminEndpoint(
                sources.view(),
                sources.coordinatorTopic().images(),
                queues.groups(),
                census(sources, queues),
                guard(sources, queues),
                queues.leaders(),
                wallMillis);
    }

    static QueueGuard guard(ClientServices.Sources sources, NodeQueues queues) {
        return new QueueGuard(sources.view()::image, queues.groups(), census(sources, queues), queues.leaders());
    }

    static void addMeters(
            ClientServices.Sources sources, NodeQueues queues, SeriesLimit limit, MetricsRegistry metrics) {
        QueueCensus census = census(sources, queues);
        BrokerId self = sources.membership().self();
        metrics.add(new QueueMeters(
                () -> census.coordinatedBy(self).thenApply(topics -> sample(topics, limit)),
                limit,
                NodeStatistics.SCRAPE_PATIENCE));
        metrics.bind(new ShareLeaderMeters(queues.shares()::snapshot));
    }

    static void startUpkeep(ClientServices.Sources sources, NodeQueues queues, ScheduledExecutorService timer) {
        var upkeep = new QueueUpkeep(
                sources.membership().self(),
                sources.view()::image,
                sources.coordinatorTopic().images()::next,
                sources.groups().access().shares(),
                census(sources, queues),
                new QueueHints(sources.view()::image, queues.leaders())::announce);
        long interval = QueueUpkeep.INTERVAL_SECONDS;
        timer.scheduleWithFixedDelay(upkeep::run, interval, interval, TimeUnit.SECONDS);
    }

    private static QueueCensus census(ClientServices.Sources sources, NodeQueues queues) {
        return new QueueCensus(sources.view()::image, queues.groups()::list, queues.leaders()::figures, LEADER_TIMEOUT);
    }

    private static QueueSample sample(List<QueueCensus.TopicProgress> topics, SeriesLimit limit) {
        var sample = new QueueSample(limit);
        topics.forEach(each -> sample.add(
                each.group().group().value(),
                each.topic().name(),
                each.figures().values(),
                each.unknownPartitions()));
        return sample;
    }
}

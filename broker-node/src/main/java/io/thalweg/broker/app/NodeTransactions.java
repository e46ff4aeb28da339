package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.TransactionMeters;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.keys.KeyTransactions;
import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.broker.rpc.produce.ProducerIds;
import io.thalweg.broker.rpc.transaction.peer.HostedTransactions;
import io.thalweg.broker.rpc.transaction.peer.LocalTransactions;
import io.thalweg.broker.rpc.transaction.peer.PeerTransactionEndpoint;
import io.thalweg.broker.rpc.transaction.peer.TransactionRouter;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.group.TransactionPorts;
import io.thalweg.broker.runtime.link.TransactionCoordinators;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import io.thalweg.metadata.model.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/** Connects transaction coordinators with the partitions that take part in their transactions, on all brokers. */
final class NodeTransactions implements AutoCloseable {
    private final ServerSettings settings;
    private final ImageView view;
    private final NodeGroups groups;
    private final ProcessClock clock;
    private final LocalTransactions local;
    private final TransactionRouter router;

    NodeTransactions(
            ServerSettings settings,
            MetadataChanges metadata,
            NodeGroups groups,
            PeerChannels channels,
            ProcessClock clock) {
        this.settings = settings;
        this.view = metadata.view();
        this.groups = groups;
        this.clock = clock;
        this.local = new HostedTransactions(view, groups.access().transactions(), groups::partitions);
        this.router = new TransactionRouter(
                settings.node().broker(), view, new FreshImages(metadata)::next, local, channels, clock.nanos());
    }

    /** To be called before the first image arrives. */
    void start(ProducerIds producerIds, ScheduledExecutorService timer, MetricsRegistry metrics) {
        TransactionLimits limits =
                TransactionLimits.DEFAULT.withMaxTimeoutMillis(settings.node().transactionMaxTimeoutMillis());
        groups.connect(new TransactionPorts(
                router,
                router,
                producerIds::next,
                clock.wallMillis(),
                () -> groups.runtime().earliestMillis(),
                () -> groups.runtime().latestMillis(),
                limits));
        router.start(view, timer);
        groups.addMeters(metrics);
        metrics.bind(new TransactionMeters(groups.access().transactions()::figures, this::led, clock.wallMillis()));
    }

    TransactionCoordinators coordinators() {
        return router;
    }

    KeyTransactions forKeys() {
        return new KeyTransactions(router, router);
    }

    BindableService forPeers() {
        return new PeerTransactionEndpoint(settings.node().clusterId(), local);
    }

    private List<PartitionPositions> led() {
        List<PartitionPositions> positions = new ArrayList<>();
        for (Partition partition : view.image().partitionsLedBy(settings.node().broker())) {
            groups.partitions().positions(partition.id()).dispatch(positions::add, refusal -> {});
        }
        return positions;
    }

    @Override
    public void close() {
        router.close();
    }
}

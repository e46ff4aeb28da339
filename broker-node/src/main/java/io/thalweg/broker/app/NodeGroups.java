package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.metrics.MemoryMeters;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.group.CoordinatorTopic;
import io.thalweg.broker.rpc.group.GroupEndpoint;
import io.thalweg.broker.rpc.transaction.TransactionEndpoint;
import io.thalweg.broker.runtime.BrokerRuntime;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.group.TransactionPorts;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.runtime.group.memory.StatePool;
import io.thalweg.broker.runtime.link.CommittedApplierFactory;
import io.thalweg.metadata.model.BrokerId;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Puts consumer groups together: the coordinators beside the partition loops, and the service in front of them. */
final class NodeGroups {
    private final ImageView view;
    private final GroupCoordinators coordinators;
    private volatile @Nullable BrokerRuntime runtime;

    NodeGroups(ImageView view, ProcessClock clock, @Nullable Duration offsetsRetention) {
        this.view = view;
        this.coordinators = new GroupCoordinators(
                view::image,
                () -> TimeUnit.NANOSECONDS.toMillis(clock.nanos().getAsLong()),
                Runtime.getRuntime().maxMemory());
        coordinators.retainOffsets(offsetsRetention);
        view.subscribe(coordinators::onImage);
    }

    /** What the runtime needs to keep the coordinator topic's tables. */
    Map<String, CommittedApplierFactory> appliers() {
        return Map.of(
                GroupCoordinators.TOPIC,
                (partition, tables, mailbox) -> coordinators.host(partition, tables, mailbox, partitions()));
    }

    /** The data plane exists; called before the first image arrives. */
    void connect(BrokerRuntime started) {
        runtime = started;
    }

    /** Enables transactions; called before the first image arrives. */
    void connect(TransactionPorts ports) {
        coordinators.connect(ports);
    }

    void addMeters(MetricsRegistry metrics) {
        for (StateKind kind : StateKind.values()) {
            StatePool pool = coordinators.memory().pool(kind);
            MemoryMeters.register(metrics, kind.label(), pool::usedBytes, pool.limitBytes());
        }
    }

    PartitionAccess partitions() {
        return runtime().access();
    }

    BrokerRuntime runtime() {
        return Objects.requireNonNull(runtime);
    }

    /** The service for one listener. */
    BindableService service(BrokerId self, CoordinatorTopic topic, String listener) {
        return new GroupEndpoint(view, coordinators, self, topic, UUID::randomUUID, listener);
    }

    BindableService transactionService(BrokerId self, CoordinatorTopic topic, String listener) {
        return new TransactionEndpoint(view, coordinators.transactions(), self, topic, listener);
    }

    GroupCoordinators access() {
        return coordinators;
    }
}

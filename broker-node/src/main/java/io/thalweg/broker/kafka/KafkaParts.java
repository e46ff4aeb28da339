package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.produce.ProduceParts;
import io.thalweg.broker.rpc.produce.ProducerIds;
import io.thalweg.broker.rpc.statistics.BrokerReports;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.group.GroupAccess;
import io.thalweg.broker.runtime.link.TransactionCoordinators;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.stream.Payload;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Where the handlers of the Kafka port get their answers.
 *
 * @param self this broker
 * @param data what the data path needs
 * @param groups the coordinators on this broker
 * @param nativeCalls this broker's gRPC services
 * @param freshImages images that hold every committed change
 * @param reports asks a broker about what it leads and coordinates
 * @param handlers threads for work that waits for nothing and is too long for an event loop
 * @param readers threads that may wait for the disk
 * @param timer none of its tasks may block
 * @param wallMillis the time since 1970
 * @param nanos the monotonic clock
 * @param ids random ids for new members of groups
 */
public record KafkaParts(
        BrokerId self,
        DataPath data,
        GroupAccess groups,
        NativeCalls nativeCalls,
        FreshImages freshImages,
        Function<Broker, BrokerReports> reports,
        Executor handlers,
        Executor readers,
        ScheduledExecutorService timer,
        LongSupplier wallMillis,
        LongSupplier nanos,
        Supplier<UUID> ids) {

    /** The name of the default listener. Addresses in responses must follow {@link KafkaCall#listenerName}. */
    public static final String LISTENER = "kafka";

    /**
     * What writing and reading need.
     *
     * @param produce the same as for our own producers, with hints to the Kafka ports
     * @param coordinators the way to the coordinator of a transaction, on any broker
     * @param memory for what goes from the disk to the network
     * @param fileMoves threads that move unsent file payloads to memory, and close their files
     */
    public record DataPath(
            ProduceParts produce,
            ProducerIds producerIds,
            TransactionCoordinators coordinators,
            Payload.Source memory,
            Executor fileMoves) {}

    public ImageView view() {
        return data.produce().view();
    }

    public PartitionAccess partitions() {
        return data.produce().partitions();
    }

    public LeaderHints hints() {
        return data.produce().hints();
    }

    public RequestListener listener() {
        return data.produce().listener();
    }
}

package io.thalweg.broker.app;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Partition;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects the clients of a degraded broker whose partition loops are blocked.
 *
 * <p>A loop that waits for the disk cannot fail the requests of a leadership that has moved. Closing the connections
 * ends them for every API and protocol, and leaves their outcome unknown. Clients may reconnect at once, because the
 * runtime rejects new requests for such partitions without the loops. Confined to one timer thread.
 */
final class ClientEviction {
    /** The loops have one interval to apply a demotion, and to fail the requests themselves. */
    private static final long CHECK_MILLIS = 150;

    private static final Logger LOG = LoggerFactory.getLogger(ClientEviction.class);

    private final BrokerId self;
    private final ImageView view;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier starved;
    private final Runnable disconnectAll;
    private ClusterImage previous;
    /** The index that the loops must have applied at the next check, or 0. */
    private long dueIndex;

    ClientEviction(
            BrokerId self, ImageView view, LongSupplier appliedIndex, BooleanSupplier starved, Runnable disconnectAll) {
        this.self = self;
        this.view = view;
        this.appliedIndex = appliedIndex;
        this.starved = starved;
        this.disconnectAll = disconnectAll;
        this.previous = view.image();
    }

    void start(ScheduledExecutorService timer) {
        timer.scheduleWithFixedDelay(this::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    void check() {
        ClusterImage image = view.image();
        if (appliedIndex.getAsLong() < dueIndex) {
            if (starved.getAsBoolean() && !hasStalledDisk(image)) {
                // The loops are only late, and reconnecting clients would delay them further.
                return;
            }
            dueIndex = 0;
            disconnectAll.run();
            LOG.warn("Closed all client connections, so that clients move to the new leaders: this broker is degraded,"
                    + " and its partitions have not applied the change. Check the disk of data.dir");
        } else {
            boolean demoted = image.index() != previous.index()
                    && isDegraded(image)
                    && (!isDegraded(previous) || lostLeadership(image));
            dueIndex = demoted ? image.index() : 0;
        }
        previous = image;
    }

    private boolean isDegraded(ClusterImage image) {
        Broker broker = image.broker(self);
        return broker != null && broker.degraded();
    }

    private boolean hasStalledDisk(ClusterImage image) {
        Broker broker = image.broker(self);
        return broker != null && broker.degradation().cause() == Degradation.Cause.STALLED_DISK;
    }

    private boolean lostLeadership(ClusterImage image) {
        return previous.partitionsLedBy(self).stream().anyMatch(before -> {
            Partition now = image.partition(before.uid());
            return now == null || !now.ledBy(self);
        });
    }
}

package io.thalweg.broker.app;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.net.GenerationFence;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.folder.RecoveryFile;
import io.thalweg.metadata.app.StoppedVoter;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Generation;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores this broker's generation, and stops the broker if another cluster has taken the place of its own. */
final class NodeGeneration implements GenerationFence.Observer {
    private static final Logger LOG = LoggerFactory.getLogger(NodeGeneration.class);

    /** About an hour of ticks. No caller can stop an older cluster. */
    private static final long MAX_YOUNG_INDEX = 10_000;

    private static final int MAX_CONFLICTS = 30;

    private final ServerSettings settings;
    private final Path directory;
    private final DataFolder folder;
    private final NodeState state;
    private final ImageView view;
    private final Consumer<Throwable> onFatal;
    private final boolean startedEmpty;
    private final AtomicInteger conflicts = new AtomicInteger();
    private final AtomicLong warnedMinute = new AtomicLong(Long.MIN_VALUE);
    private final AtomicBoolean stopped = new AtomicBoolean();

    NodeGeneration(
            ServerSettings settings, DataFolder folder, NodeState state, ImageView view, Consumer<Throwable> onFatal) {
        this.settings = settings;
        this.directory = settings.node().dataDirectory();
        this.folder = folder;
        this.state = state;
        this.view = view;
        this.onFatal = onFatal;
        this.startedEmpty = isNew();
    }

    /** Call it before the voter starts. */
    GenerationFence createFence() throws StartRefusal {
        if (RecoveryFile.RECOVERING.exists(directory)) {
            throw new StartRefusal(
                    "The recovery of " + directory + " is incomplete",
                    "`thalweg server recover` failed or was interrupted.",
                    "Run that command again.");
        }
        if (RecoveryFile.SUPERSEDED.exists(directory)) {
            throw refusal(RecoveryFile.SUPERSEDED.read(directory).contains(0));
        }
        UUID clusterId = settings.node().clusterId();
        var voter = new StoppedVoter(clusterId, folder.metadata());
        return new GenerationFence(
                clusterId, isNew() && !voter.hasVoted() ? null : new Generation(folder.generation()), this);
    }

    private boolean isNew() {
        return folder.generation() == 0 && folder.previousEpoch() == 0;
    }

    @Override
    public void onJoined(Generation generation) {
        try {
            folder.recordGeneration(generation.value());
        } catch (StorageFault fault) {
            onFatal.accept(fault);
            throw fault;
        }
    }

    @Override
    public void onForeignResponse(Generation other) {
        int own = new Generation(folder.generation()).recoveries();
        boolean recoveredTwice =
                other.recoveries() == own && RecoveryFile.LOST_VOTERS.exists(directory) && yieldsToOtherSurvivor();
        if (other.recoveries() > own || recoveredTwice) {
            stop(other.recoveries());
        } else {
            warn();
        }
    }

    /** A survivor that already serves may have acknowledged writes, so the one that is starting stops first. */
    private boolean yieldsToOtherSurvivor() {
        boolean alone = view.image().brokers().stream().filter(Broker::active).count() <= 1;
        return !state.serving().isDone() || (alone && conflicts.incrementAndGet() > MAX_CONFLICTS);
    }

    /** A lone or misconfigured caller has the index 0, so it stops nobody. */
    @Override
    public void onForeignCaller(Generation other, long clusterIndex) {
        var own = new Generation(folder.generation());
        long index = view.image().index();
        boolean formedEmpty = own.recoveries() == 0 && !own.equals(Generation.FIRST);
        boolean younger = index > 0 && index < Math.min(clusterIndex, MAX_YOUNG_INDEX);
        if (formedEmpty && younger && (other.recoveries() == 0 || startedEmpty)) {
            stop(0);
        } else {
            warn();
        }
    }

    /**
     * A broker that has outlived its quorum must not stop the cluster that replaces it. A sole listed voter, however,
     * forms a cluster whenever it loses its disk.
     */
    @Override
    public long clusterIndex() {
        ClusterImage image = view.image();
        return image.brokers().size() > 1
                        && (state.isInSession() || settings.quorum().voters().size() == 1)
                ? image.index()
                : 0;
    }

    private void warn() {
        long minute = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
        if (warnedMinute.getAndSet(minute) != minute) {
            LOG.warn(
                    "Ignoring a broker of a second cluster with this cluster's id. Either cluster was recovered, or was formed from empty disks. Stop the wrong one;"
                            + " see docs/operations/scale.md#voters.");
        }
    }

    /** @param recoveries those of the cluster that has replaced this one; 0 if this one was formed by mistake */
    private void stop(int recoveries) {
        if (stopped.getAndSet(true)) {
            return;
        }
        StartRefusal refusal = refusal(recoveries == 0);
        try {
            RecoveryFile.SUPERSEDED.write(directory, List.of(recoveries));
        } catch (StorageFault fault) {
            refusal.addSuppressed(fault);
        }
        if (!state.ready().completeExceptionally(refusal)) {
            onFatal.accept(refusal);
        }
    }

    private StartRefusal refusal(boolean secondCluster) {
        if (secondCluster) {
            return new StartRefusal(
                    "This broker has formed a second cluster with the id "
                            + settings.node().clusterId(),
                    "All brokers in its metadata.voters started empty, but a broker of an existing cluster expects it at this address.",
                    "List the current voters in metadata.voters, move the data directory aside, and start again. If the new cluster is intended, stop the old brokers and delete "
                            + RecoveryFile.SUPERSEDED.in(directory) + ".");
        }
        return new StartRefusal(
                "The data directory " + directory + " was superseded by a recovery of the cluster",
                "`thalweg server recover` has continued the cluster from another broker.",
                "Move the directory aside and start empty, or run `thalweg server recover --rejoin` to keep its records."
                        + " See docs/operations/scale.md#voters.");
    }
}

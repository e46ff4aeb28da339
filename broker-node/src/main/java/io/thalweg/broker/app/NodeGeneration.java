package io.thalweg.broker.app;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.net.GenerationFence;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.folder.RecoveryFile;
import io.thalweg.metadata.app.StoppedVoter;
import io.thalweg.metadata.model.Generation;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Stores this broker's generation, and stops the broker if another cluster has taken the place of its own. */
final class NodeGeneration implements GenerationFence.Observer {
    private final ServerSettings settings;
    private final Path directory;
    private final DataFolder folder;
    private final NodeState state;
    private final ImageView view;
    private final Consumer<Throwable> onFatal;
    private final AtomicBoolean stopped = new AtomicBoolean();

    NodeGeneration(
            ServerSettings settings, DataFolder folder, NodeState state, ImageView view, Consumer<Throwable> onFatal) {
        this.settings = settings;
        this.directory = settings.node().dataDirectory();
        this.folder = folder;
        this.state = state;
        this.view = view;
        this.onFatal = onFatal;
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
        if (isNew() && listsOnlyItself() && new StoppedVoter(clusterId, folder.metadata()).isUnused()) {
            folder.recordGeneration(
                    Generation.of(0, ThreadLocalRandom.current().nextInt()).value());
        }
        return new GenerationFence(clusterId, isNew() ? null : new Generation(folder.generation()), this);
    }

    private boolean isNew() {
        return folder.generation() == 0 && folder.previousEpoch() == 0;
    }

    private boolean listsOnlyItself() {
        return settings.quorum().voters().stream()
                .allMatch(voter -> voter.broker().equals(settings.node().broker()));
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
    public void onSuperseded(Generation later) {
        stop(later.recoveries());
    }

    @Override
    public void onForeignCaller() {
        var own = new Generation(folder.generation());
        boolean formedAlone = own.recoveries() == 0 && !own.equals(Generation.FIRST);
        if (formedAlone && view.image().brokers().size() == 1) {
            stop(0);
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
                    "It started empty as the only entry of metadata.voters, but a broker of an existing cluster expects it at this address.",
                    "List all voters in metadata.voters, empty the data directory, and start again. If the new cluster is intended, stop the old brokers and delete "
                            + RecoveryFile.SUPERSEDED.in(directory) + ".");
        }
        return new StartRefusal(
                "The data directory " + directory + " is from before a recovery of the cluster",
                "`thalweg server recover` has continued the cluster from another broker.",
                "Start with an empty data directory, or run `thalweg server recover --rejoin` to keep its records. See docs/operations/voters.md.");
    }
}

package io.thalweg.broker.app;

import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.membership.VoterRequests;
import io.thalweg.broker.net.VoterChannels;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.broker.storage.folder.RecoveryFile;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.DescribeVoterRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the brokers that this cluster lacks, so that the {@code GenerationFence} on both sides notices if one of them
 * belongs to another generation. On the survivor of a quorum recovery, it also adds the lost voters when they return.
 * Runs on the session's executor.
 */
final class AbsentBrokers {
    private static final Logger LOG = LoggerFactory.getLogger(AbsentBrokers.class);
    private static final long POLL_MILLIS = 1_000;
    private static final long CALL_MILLIS = 3_000;
    private static final int MAX_WARNINGS = 100;

    private final NodeSettings node;
    private final ImageView view;
    private final SessionEvents events;
    private final VoterChannels channels;
    private final VoterRequests leader;
    private final ScheduledExecutorService executor;
    private List<Integer> lostVoters;
    private CompletableFuture<?> addition = CompletableFuture.completedFuture(null);
    private int attempts;
    private final Set<String> failures = new HashSet<>();

    AbsentBrokers(
            NodeSettings node,
            ImageView view,
            SessionEvents events,
            VoterChannels channels,
            VoterRequests leader,
            ScheduledExecutorService executor) {
        this.node = node;
        this.view = view;
        this.events = events;
        this.channels = channels;
        this.leader = leader;
        this.executor = executor;
        this.lostVoters = RecoveryFile.LOST_VOTERS.read(node.dataDirectory());
    }

    void start(List<Endpoint> voters) {
        executor.execute(() -> voters.forEach(this::call));
        executor.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        if (events.metadataLeader() == node.broker().value()) {
            view.image().brokers().stream()
                    .filter(broker -> !broker.active())
                    .flatMap(broker -> Stream.ofNullable(broker.listener(PeerSettings.LISTENER)))
                    .forEach(this::call);
        }
        if (!lostVoters.isEmpty() && events.metadataLeader() != 0 && addition.isDone()) {
            forgetRestoredVoters();
            addVoter();
        }
    }

    private void call(Endpoint broker) {
        var request = DescribeVoterRequest.newBuilder()
                .setClusterId(node.clusterId().toString())
                .setAskingBroker(node.broker().value())
                .build();
        channels.describe(broker, request, CALL_MILLIS);
    }

    /** A broker that was decommissioned is not awaited either. */
    private void forgetRestoredVoters() {
        ClusterImage image = view.image();
        List<Integer> left = lostVoters.stream()
                .filter(id -> events.voters().ofBroker(id) == null
                        && (image.index() == 0 || image.broker(new BrokerId(id)) != null))
                .toList();
        if (!left.equals(lostVoters)) {
            try {
                RecoveryFile.LOST_VOTERS.write(node.dataDirectory(), left);
                lostVoters = left;
            } catch (StorageFault fault) {
                warnOnce(fault);
            }
        }
    }

    private void addVoter() {
        List<Integer> active = view.image().brokers().stream()
                .filter(broker -> broker.active() && !broker.draining())
                .map(broker -> broker.id().value())
                .filter(lostVoters::contains)
                .toList();
        if (active.isEmpty()) {
            return;
        }
        int id = active.get(Math.floorMod(attempts++, active.size()));
        addition = leader.change(
                        ChangeVotersRequest.newBuilder().setAddBroker(id).build())
                .whenCompleteAsync(
                        (response, failure) -> {
                            if (failure == null) {
                                LOG.info("Broker {} votes again after the recovery", id);
                            } else {
                                warnOnce(failure);
                            }
                        },
                        executor);
    }

    private void warnOnce(Throwable failure) {
        String message = String.valueOf(
                Objects.requireNonNullElse(failure.getCause(), failure).getMessage());
        if (failures.size() < MAX_WARNINGS && failures.add(message.replaceAll("\\d", ""))) {
            LOG.warn("Cannot restore the lost voters {} yet; still trying: {}", lostVoters, message);
        }
    }
}

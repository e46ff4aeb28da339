package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Drain;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.planning.PlannedMove;
import io.thalweg.metadata.planning.ReassignmentPlan;
import io.thalweg.metadata.planning.SpreadPlanner;
import io.thalweg.proto.v1.DecommissionBrokerRequest;
import io.thalweg.proto.v1.DecommissionBrokerResponse;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a broker out of the cluster, a step per call: drain it, move replicas away from it, remove it. Keeps nothing
 * between the calls, so that any broker can take the next one and a broker that dies in the middle costs nothing.
 */
final class BrokerRemoval {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerRemoval.class);
    /** Most moves that one call begins. */
    private static final int MAX_BEGUN = 1_000;

    private final ImageView view;
    private final FreshImages images;
    private final MetadataChanges proposals;
    private final VoterGateway voters;
    private final MovePace pace;
    private final Executor planner;
    private final long waitMillis;

    /**
     * @param planner makes the plans, which look at every partition; the voters answer on the thread that also sends
     *     this broker's heartbeats
     * @param waitMillis how long a call waits for progress
     */
    BrokerRemoval(
            ImageView view,
            FreshImages images,
            MetadataChanges proposals,
            VoterGateway voters,
            MovePace pace,
            Executor planner,
            long waitMillis) {
        this.view = view;
        this.images = images;
        this.proposals = proposals;
        this.voters = voters;
        this.pace = pace;
        this.planner = planner;
        this.waitMillis = waitMillis;
    }

    CompletableFuture<DecommissionBrokerResponse> step(DecommissionBrokerRequest request) {
        if (request.getBrokerId() < 1 || request.getMostMoving() < 0) {
            return failed(Failure.invalid("broker_id must be 1 or more, and most_moving must not be negative."));
        }
        BrokerId id = new BrokerId(request.getBrokerId());
        return images.next().thenCompose(image -> {
            Broker broker = image.broker(id);
            return broker == null
                    ? failed(unknown(image, id))
                    : voters.list().thenComposeAsync(quorum -> judged(image, broker, quorum, request), planner);
        });
    }

    /** The response to a retry of a step that has changed something: the current progress. */
    static DecommissionBrokerResponse repeat(DecommissionBrokerRequest request, ClusterImage image) {
        return how(image, new BrokerId(request.getBrokerId()), DecommissionBrokerResponse.newBuilder());
    }

    private CompletableFuture<DecommissionBrokerResponse> judged(
            ClusterImage image, Broker broker, DescribeVotersResponse quorum, DecommissionBrokerRequest request) {
        BrokerId id = broker.id();
        if (quorum.getVotersList().stream().anyMatch(voter -> voter.getBrokerId() == id.value())) {
            return failed(new Failure(
                    ErrorReason.ERROR_REASON_BROKER_IN_USE,
                    "Broker " + id + " is a metadata voter: remove or replace it as a voter first.",
                    Map.of("broker", id.toString())));
        }
        try {
            MoveBatches.checkThrottle(request.getThrottle());
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
        return SpreadPlanner.evacuate(image, id)
                .fold(
                        plan -> request.getDryRun()
                                ? CompletableFuture.completedFuture(dryRun(image, id, plan))
                                : drained(broker).thenCompose(nothing -> moved(image, id, plan, request)),
                        rejected -> failed(Replies.failure(rejected)));
    }

    private static DecommissionBrokerResponse dryRun(ClusterImage image, BrokerId id, ReassignmentPlan.Planned plan) {
        return DecommissionBrokerResponse.newBuilder()
                .addAllMoves(plan.moves().stream()
                        .map(move -> ReplicaMoves.move(image, move))
                        .toList())
                .addAllWarnings(plan.warnings())
                .setReplicasLeft(image.partitionsOf(id).size())
                .setMoving(moving(image, id))
                .setMetadataIndex(image.index())
                .build();
    }

    private CompletableFuture<Long> drained(Broker broker) {
        return broker.drain() == Drain.DECOMMISSION
                ? CompletableFuture.completedFuture(0L)
                : proposals.accepted(new Command.DrainBroker(broker.id(), true, true), false);
    }

    private CompletableFuture<DecommissionBrokerResponse> moved(
            ClusterImage image, BrokerId id, ReassignmentPlan.Planned plan, DecommissionBrokerRequest request) {
        DecommissionBrokerResponse.Builder response =
                DecommissionBrokerResponse.newBuilder().addAllWarnings(plan.warnings());
        if (image.partitionsOf(id).isEmpty()) {
            return removed(id, response);
        }
        return pace.next(image, plan.moves(), leaving(image, id), request.getMostMoving())
                .thenCompose(moves -> begin(image, id, moves, request.getThrottle(), response));
    }

    private CompletableFuture<DecommissionBrokerResponse> begin(
            ClusterImage image,
            BrokerId id,
            List<PlannedMove> moves,
            long throttle,
            DecommissionBrokerResponse.Builder response) {
        if (moves.isEmpty()) {
            return progress(id, response);
        }
        List<ReplicaMove> items =
                moves.stream().limit(MAX_BEGUN).map(move -> move.item(throttle)).toList();
        return proposals.items(new Command.Reassign(items)).thenCompose(answer -> {
            List<PlannedMove> begun = new ArrayList<>();
            for (int at = 0; at < items.size(); at++) {
                if (answer.items().get(at).accepted()) {
                    begun.add(moves.get(at));
                }
            }
            begun.forEach(move -> response.addMoves(ReplicaMoves.move(image, move)));
            // A partition that changed meanwhile, as when its leader moved, is planned anew by the next call.
            return begun.isEmpty()
                    ? CompletableFuture.completedFuture(how(view.image(), id, response))
                    : progress(id, response);
        });
    }

    /** Waits a moment for replicas to leave, and removes the broker if they all did. */
    private CompletableFuture<DecommissionBrokerResponse> progress(
            BrokerId id, DecommissionBrokerResponse.Builder response) {
        int before = view.image().partitionsOf(id).size();
        CompletableFuture<Boolean> fewer = new CompletableFuture<>();
        Runnable unsubscribe = view.subscribe((image, changes) -> {
            if (image.partitionsOf(id).size() < before) {
                fewer.complete(true);
            }
        });
        if (view.image().partitionsOf(id).size() < before) {
            fewer.complete(true);
        }
        return fewer.completeOnTimeout(false, waitMillis, TimeUnit.MILLISECONDS).thenCompose(outcome -> {
            unsubscribe.run();
            return view.image().partitionsOf(id).isEmpty()
                    ? removed(id, response)
                    : CompletableFuture.completedFuture(how(view.image(), id, response));
        });
    }

    private CompletableFuture<DecommissionBrokerResponse> removed(
            BrokerId id, DecommissionBrokerResponse.Builder response) {
        Broker broker = view.image().broker(id);
        if (broker == null || !broker.draining()) {
            // A restart lifts the drain: the next call begins anew.
            return CompletableFuture.completedFuture(how(view.image(), id, response));
        }
        return proposals
                .propose(new Command.RemoveBroker(broker.identity()), false)
                .thenCompose(outcome -> {
                    boolean restarted = outcome.reply() instanceof CommandReply.Rejected rejected
                            && rejected.reason() == RejectionReason.STALE_BROKER_EPOCH;
                    if (restarted) {
                        return CompletableFuture.completedFuture(how(view.image(), id, response));
                    }
                    return proposals.accepted(outcome).thenApply(index -> {
                        LOG.info(
                                "An operator removed broker {} from the cluster at index {}", broker.identity(), index);
                        return response.setRemoved(true).setMetadataIndex(index).build();
                    });
                });
    }

    private static DecommissionBrokerResponse how(
            ClusterImage image, BrokerId id, DecommissionBrokerResponse.Builder response) {
        return response.setReplicasLeft(image.partitionsOf(id).size())
                .setMoving(moving(image, id))
                .setRemoved(image.broker(id) == null)
                .setMetadataIndex(image.index())
                .build();
    }

    private static int moving(ClusterImage image, BrokerId id) {
        return leaving(image, id).size();
    }

    private static List<Partition> leaving(ClusterImage image, BrokerId id) {
        return image.partitionsOf(id).stream()
                .filter(partition -> SpreadPlanner.leaves(partition, id))
                .toList();
    }

    private static Failure unknown(ClusterImage image, BrokerId id) {
        String known =
                image.brokers().stream().map(broker -> broker.id().toString()).collect(Collectors.joining(", "));
        return new Failure(
                ErrorReason.ERROR_REASON_BROKER_NOT_FOUND,
                "There is no broker " + id + "; the brokers are " + known + ".",
                Map.of("broker", id.toString()));
    }

    private static <T> CompletableFuture<T> failed(Failure failure) {
        return CompletableFuture.failedFuture(new RejectedException(failure));
    }
}

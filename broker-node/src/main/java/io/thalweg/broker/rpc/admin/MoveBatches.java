package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.StoredResponses;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.CallResult;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Reassignment;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.planning.PlannedMove;
import io.thalweg.metadata.planning.ReassignmentPlan;
import io.thalweg.metadata.planning.ReassignmentPlanner;
import io.thalweg.metadata.planning.SpreadPlanner;
import io.thalweg.proto.v1.PartitionMove;
import io.thalweg.proto.v1.ReassignPartitionsRequest;
import io.thalweg.proto.v1.ReassignPartitionsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Begins many moves, a bounded number at a time. Keeps nothing between calls, so any broker can take the next. */
final class MoveBatches {

    private static final int MOST_MOVES = 1_000;
    /** The groups of 40 sources, which still fit into one command. */
    private static final int MAX_RETHROTTLED = 10_000;

    private static final long LEAST_THROTTLE = 65_536;

    private final ImageView view;
    private final FreshImages images;
    private final MetadataChanges proposals;
    private final MovePace pace;
    private final long waitMillis;

    /** @param waitMillis how long a call waits for a move to end */
    MoveBatches(FreshImages images, MetadataChanges proposals, MovePace pace, long waitMillis) {
        this.pace = pace;
        this.view = proposals.view();
        this.images = images;
        this.proposals = proposals;
        this.waitMillis = waitMillis;
    }

    CompletableFuture<ReassignPartitionsResponse> step(ReassignPartitionsRequest request) {
        // Not on the thread that publishes images: this looks at every partition.
        return images.next()
                .thenComposeAsync(
                        image -> {
                            try {
                                checkForm(request);
                                checkThrottle(request.getThrottle());
                                ReassignPartitionsResponse.Builder response = ReassignPartitionsResponse.newBuilder();
                                List<PlannedMove> moves = plan(image, request, response);
                                if (request.getDryRun()) {
                                    moves.forEach(move -> response.addBegun(ReplicaMoves.move(image, move)));
                                    return CompletableFuture.completedFuture(how(image, moving(image), response));
                                }
                                return pace.next(image, moves, moving(image), request.getMostMoving())
                                        .thenCompose(chosen -> begin(image, request, moves, chosen, response));
                            } catch (RejectedException e) {
                                return CompletableFuture.failedFuture(e);
                            }
                        },
                        Thread::startVirtualThread);
    }

    /** The response to a retry: the moves that the call began, and the current progress. */
    static ReassignPartitionsResponse repeat(CallResult stored, ClusterImage image) {
        var offered = StoredResponses.decode(stored, ReassignPartitionsResponse.getDefaultInstance());
        ReassignPartitionsResponse.Builder response = offered.toBuilder().clearBegun();
        for (int at = 0; at < offered.getBegunCount(); at++) {
            if (stored.step().items().get(at)) {
                response.addBegun(offered.getBegun(at));
            }
        }
        return how(image, moving(image), response);
    }

    private static void checkForm(ReassignPartitionsRequest request) throws RejectedException {
        if (request.getMovesCount() > MOST_MOVES || request.getMostMoving() < 0) {
            throw new RejectedException(Failure.invalid(
                    "A request can contain at most " + MOST_MOVES + " moves, and most_moving must not be negative."));
        }
        Set<String> seen = new HashSet<>();
        for (PartitionMove move : request.getMovesList()) {
            if (!seen.add(move.getPartition() + " " + move.getTopic())) {
                throw new RejectedException(
                        Failure.invalid(move.getTopic() + "-" + move.getPartition() + " is specified twice."));
            }
        }
    }

    /** Refuses a throttle that would not be kept. */
    static void checkThrottle(long throttle) throws RejectedException {
        if (throttle != 0 && throttle < LEAST_THROTTLE) {
            throw new RejectedException(Failure.invalid(
                    "A throttle must be at least " + LEAST_THROTTLE + " bytes per second, not " + throttle + "."));
        }
    }

    /** The moves that can begin; the response gets the others. */
    private static List<PlannedMove> plan(
            ClusterImage image, ReassignPartitionsRequest request, ReassignPartitionsResponse.Builder response)
            throws RejectedException {
        List<PlannedMove> moves = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (PartitionMove move : request.getMovesList()) {
            if (isOutdated(image, move)) {
                response.addOutdated(move);
                continue;
            }
            Partition partition = ReplicaMoves.partition(image, move.getTopic(), move.getPartition());
            ReassignmentPlan plan = ReassignmentPlanner.plan(image, partition, ReplicaMoves.brokers(move.getToList()));
            if (plan instanceof ReassignmentPlan.Refused refused) {
                throw new RejectedException(Replies.failure(refused.rejection()));
            }
            ReassignmentPlan.Planned planned = (ReassignmentPlan.Planned) plan;
            if (planned.moves().isEmpty()) {
                response.addUnchanged(move);
            }
            moves.addAll(planned.moves());
            warnings.addAll(planned.warnings());
        }
        response.addAllWarnings(SpreadPlanner.shortened(warnings));
        return moves;
    }

    private static boolean isOutdated(ClusterImage image, PartitionMove move) throws RejectedException {
        if (move.getFromCount() == 0) {
            return false;
        }
        Topic topic = image.topic(move.getTopic());
        if (topic == null || move.getPartition() >= topic.partitions().size()) {
            return true;
        }
        Partition partition = ReplicaMoves.partition(image, move.getTopic(), move.getPartition());
        boolean asPlanned = partition.reassignment() == null
                && partition.replicas().equals(ReplicaMoves.brokers(move.getFromList()));
        return !asPlanned && !partition.goal().equals(ReplicaMoves.brokers(move.getToList()));
    }

    private CompletableFuture<ReassignPartitionsResponse> begin(
            ClusterImage image,
            ReassignPartitionsRequest request,
            List<PlannedMove> moves,
            List<PlannedMove> chosen,
            ReassignPartitionsResponse.Builder response) {
        List<Partition> watched = new ArrayList<>(moving(image));
        List<ReplicaMove> items = new ArrayList<>();
        chosen.forEach(move -> items.add(move.item(request.getThrottle())));
        if (request.hasThrottle()) {
            items.addAll(rethrottled(watched, request.getThrottle()));
        }
        ReassignPartitionsResponse.Builder offered = response.clone();
        chosen.forEach(move -> offered.addBegun(ReplicaMoves.move(image, move)));
        CompletableFuture<List<ItemOutcome>> proposed = items.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : proposals
                        .responding(offered.build())
                        .items(new Command.Reassign(items))
                        .thenApply(MetadataChanges.Items::items);
        return proposed.thenCompose(outcomes -> {
                    for (int at = 0; at < chosen.size(); at++) {
                        // A partition that changed meanwhile, as when its leader moved, is offered again.
                        if (outcomes.get(at).accepted()) {
                            response.addBegun(ReplicaMoves.move(image, chosen.get(at)));
                            watched.add(chosen.get(at).partition());
                        }
                    }
                    boolean waits = chosen.size() < moves.size() || request.getMovesCount() == 0;
                    return waits && !watched.isEmpty() ? oneEnded(watched) : CompletableFuture.completedFuture(true);
                })
                .thenApply(ended -> how(view.image(), watched, response));
    }

    private static List<ReplicaMove> rethrottled(List<Partition> moving, long throttle) {
        List<ReplicaMove> items = new ArrayList<>();
        for (Partition partition : moving) {
            Reassignment move = partition.reassignment();
            if (move != null && !move.cancelled() && move.throttle() != throttle && items.size() < MAX_RETHROTTLED) {
                items.add(new ReplicaMove(partition.uid(), partition.version(), move.to(), throttle));
            }
        }
        return items;
    }

    private CompletableFuture<Boolean> oneEnded(List<Partition> watched) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Runnable look = () -> {
            if (stillMoving(view.image(), watched).size() < watched.size()) {
                ended.complete(true);
            }
        };
        Runnable unsubscribe = view.subscribe((image, changes) -> look.run());
        look.run();
        return ended.completeOnTimeout(false, waitMillis, TimeUnit.MILLISECONDS)
                .whenComplete((outcome, problem) -> unsubscribe.run());
    }

    private static ReassignPartitionsResponse how(
            ClusterImage image, List<Partition> watched, ReassignPartitionsResponse.Builder response) {
        List<Partition> moving = stillMoving(image, watched);
        for (Broker broker : image.brokers()) {
            if (!broker.active()
                    && moving.stream().anyMatch(partition -> partition.goal().contains(broker.id()))) {
                response.addWarnings("Reassignments are waiting for broker " + broker.id()
                        + ", which is down: start it, or cancel them.");
            }
        }
        return response.setMoving(moving.size()).setMetadataIndex(image.index()).build();
    }

    private static List<Partition> stillMoving(ClusterImage image, List<Partition> watched) {
        List<Partition> moving = new ArrayList<>();
        for (Partition earlier : watched) {
            Partition now = image.partition(earlier.uid());
            if (now != null && now.reassignment() != null) {
                moving.add(now);
            }
        }
        return moving;
    }

    static List<Partition> moving(ClusterImage image) {
        return image.partitions().stream()
                .filter(partition -> partition.reassignment() != null)
                .toList();
    }
}

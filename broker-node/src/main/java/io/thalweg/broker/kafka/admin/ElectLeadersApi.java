package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.Succession;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import thalweg.shaded.kafka.common.message.ElectLeadersRequestData;
import thalweg.shaded.kafka.common.message.ElectLeadersResponseData;
import thalweg.shaded.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import thalweg.shaded.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * ElectLeaders. It changes nothing: a leader hands off to the preferred replica by itself, seconds after that one is in
 * sync, so this waits for those hand-offs. An unclean election is left to {@code thalweg partition recover}, which
 * shows first what would be lost.
 */
final class ElectLeadersApi implements ApiTable.Handler<ElectLeadersRequestData> {

    private static final byte PREFERRED = 0;
    private static final byte UNCLEAN = 1;
    private static final long LOOK_AGAIN_MILLIS = 200;

    private static final ItemError NOT_NEEDED =
            new ItemError(Errors.ELECTION_NOT_NEEDED, "No leader election is needed.");
    private static final ItemError UNDER_WAY =
            new ItemError(Errors.REQUEST_TIMED_OUT, "Leadership is about to be transferred to the preferred replica.");
    private static final ItemError NOT_AVAILABLE = new ItemError(
            Errors.PREFERRED_LEADER_NOT_AVAILABLE, "The preferred replica is down, draining, or not in sync.");
    private static final ItemError NOT_UNCLEAN = new ItemError(
            Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
            "No replica is eligible to lead. `thalweg partition recover` shows the possible data loss and elects a"
                    + " leader.");
    private static final ItemError UNKNOWN =
            new ItemError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "There is no such partition.");

    record NamedPartition(String topic, int partition) implements Comparable<NamedPartition> {
        private static final Comparator<NamedPartition> ORDER =
                Comparator.comparing(NamedPartition::topic).thenComparingInt(NamedPartition::partition);

        @Override
        public int compareTo(NamedPartition other) {
            return ORDER.compare(this, other);
        }
    }

    private final KafkaParts parts;

    ElectLeadersApi(KafkaParts parts) {
        this.parts = parts;
    }

    @Override
    public CompletableFuture<ElectLeadersResponseData> answer(ElectLeadersRequestData request, KafkaCall call)
            throws RejectedException {
        call.caller().require(Right.cluster(Operation.ALTER));
        if (request.electionType() != PREFERRED && request.electionType() != UNCLEAN) {
            throw new RejectedException(Failure.invalid("Unknown election type " + request.electionType()));
        }
        long waitNanos = Math.min(TimeUnit.MILLISECONDS.toNanos(request.timeoutMs()), Items.PATIENCE.toNanos());
        long untilNanos = parts.nanos().getAsLong() + waitNanos;
        return parts.freshImages()
                .next()
                .thenComposeAsync(image -> awaitElections(standings(image, request), untilNanos), parts.readers())
                .thenApply(ElectLeadersApi::response);
    }

    /** Who asks for all partitions hears only of those that need something. */
    private static Map<NamedPartition, ItemError> standings(ClusterImage image, ElectLeadersRequestData request) {
        List<NamedPartition> named = new ArrayList<>();
        if (request.topicPartitions() == null) {
            image.topics().stream()
                    .filter(topic -> !topic.hidden())
                    .forEach(topic -> IntStream.range(0, topic.partitions().size())
                            .forEach(at -> named.add(new NamedPartition(topic.name(), at))));
        } else {
            request.topicPartitions()
                    .forEach(topic ->
                            topic.partitions().forEach(at -> named.add(new NamedPartition(topic.topic(), at))));
        }
        Map<NamedPartition, ItemError> standings = new LinkedHashMap<>();
        named.forEach(wanted -> standings.put(wanted, standing(image, wanted, request.electionType() == PREFERRED)));
        if (request.topicPartitions() == null) {
            standings.values().removeIf(NOT_NEEDED::equals);
        }
        return standings;
    }

    static ItemError standing(ClusterImage image, NamedPartition wanted, boolean preferred) {
        Topic topic = image.topic(wanted.topic());
        if (topic == null
                || topic.hidden()
                || wanted.partition() < 0
                || wanted.partition() >= topic.partitions().size()) {
            return UNKNOWN;
        }
        Partition partition =
                Objects.requireNonNull(image.partition(topic.partitions().get(wanted.partition())));
        if (!preferred) {
            return partition.leader() == null ? NOT_UNCLEAN : NOT_NEEDED;
        }
        BrokerId first = partition.replicas().get(0);
        if (partition.ledBy(first)) {
            return NOT_NEEDED;
        }
        Succession next = Succession.of(image, partition);
        return next != null && next.target().equals(first) ? UNDER_WAY : NOT_AVAILABLE;
    }

    private CompletableFuture<Map<NamedPartition, ItemError>> awaitElections(
            Map<NamedPartition, ItemError> standings, long untilNanos) {
        if (!standings.containsValue(UNDER_WAY) || parts.nanos().getAsLong() - untilNanos >= 0) {
            return CompletableFuture.completedFuture(standings);
        }
        CompletableFuture<Map<NamedPartition, ItemError>> later = new CompletableFuture<>();
        parts.timer().schedule(() -> later.complete(standings), LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        return later.thenComposeAsync(before -> awaitElections(lookAgain(before), untilNanos), parts.readers());
    }

    private Map<NamedPartition, ItemError> lookAgain(Map<NamedPartition, ItemError> standings) {
        ClusterImage image = parts.view().image();
        standings.replaceAll((wanted, before) -> {
            if (!before.equals(UNDER_WAY)) {
                return before;
            }
            ItemError now = standing(image, wanted, true);
            return now.equals(NOT_NEEDED) ? ItemError.NONE : now;
        });
        return standings;
    }

    private static ElectLeadersResponseData response(Map<NamedPartition, ItemError> standings) {
        Map<String, ReplicaElectionResult> topics = new LinkedHashMap<>();
        standings.forEach((wanted, error) -> topics.computeIfAbsent(
                        wanted.topic(), name -> new ReplicaElectionResult().setTopic(name))
                .partitionResult()
                .add(new PartitionResult()
                        .setPartitionId(wanted.partition())
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message())));
        return new ElectLeadersResponseData().setReplicaElectionResults(List.copyOf(topics.values()));
    }
}

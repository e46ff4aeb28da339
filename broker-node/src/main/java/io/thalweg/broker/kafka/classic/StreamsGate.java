package io.thalweg.broker.kafka.classic;

import io.thalweg.broker.coordinator.SplitGate;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.group.classic.ClassicJoin;
import io.thalweg.broker.runtime.group.GroupAccess;
import io.thalweg.broker.runtime.group.GroupListener;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Rejects Kafka Streams while it has records to read below a fence. It cannot be held, and would also keep the state
 * of a moved key in two tasks. Thread-safe.
 */
record StreamsGate(GroupAccess groups) {
    private static final Logger LOG = LoggerFactory.getLogger(StreamsGate.class);

    /** Completes with {@link Errors#NONE} if the member may join. */
    CompletableFuture<Errors> check(ClassicJoin join, ClusterImage image) {
        List<TopicShape> topics = join.streamsTopics().stream()
                .flatMap(name -> Stream.ofNullable(image.topic(name)))
                .map(TopicShape::of)
                .filter(TopicShape::hasSplits)
                .toList();
        if (topics.isEmpty()) {
            return CompletableFuture.completedFuture(Errors.NONE);
        }
        var result = new CompletableFuture<Errors>();
        groups.offsets(
                join.group(),
                Set.of(),
                GroupListener.of(
                        offsets -> {
                            var _ = ask(join, topics, offsets)
                                    .exceptionally(_ -> Errors.COORDINATOR_LOAD_IN_PROGRESS)
                                    .thenAccept(result::complete);
                        },
                        refusal -> result.complete(CoordinatorErrors.of(refusal))));
        return result;
    }

    private CompletableFuture<Errors> ask(
            ClassicJoin join, List<TopicShape> topics, Map<PartitionId, CommittedOffset> offsets) {
        Map<FenceQuestion, String> questions = new HashMap<>();
        for (TopicShape topic : topics) {
            topic.partitionIds()
                    .flatMap(partition -> SplitGate.fencesOf(topic, partition.index()).stream())
                    .forEach(fence -> {
                        CommittedOffset offset = offsets.get(fence.parent());
                        long position = offset == null ? 0 : Math.max(0, offset.offset());
                        if (!fence.isSet() || position < fence.offset()) {
                            questions.put(new FenceQuestion(fence, position, null), topic.name());
                        }
                    });
        }
        return groups.leaders().ask(questions.keySet()).thenApply(answers -> {
            Errors error = Errors.NONE;
            for (FenceQuestion question : questions.keySet()) {
                FenceQuestion.Answer answer = answers.get(question);
                if (answer == null || !question.fence().isSet()) {
                    error = Errors.COORDINATOR_LOAD_IN_PROGRESS;
                } else if (!answer.drained()) {
                    LOG.warn(
                            "Rejected the Kafka Streams application {}: it has not read the records from before topic"
                                    + " {} grew, and cannot keep the order or the state of the keys that moved. Read a"
                                    + " copy of the topic (thalweg topic copy), reset the group to latest, or set"
                                    + " key.order=none on the topic.",
                            join.group(),
                            questions.get(question));
                    return Errors.POLICY_VIOLATION;
                }
            }
            return error;
        });
    }
}

package io.thalweg.broker.rpc.group;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.group.GroupListener;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.FindCoordinatorResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

/** Finds and calls coordinators on behalf of the group service or the transaction service. Thread-safe. */
public final class CoordinatorCalls {
    private final CoordinatorTopic topic;
    private final LeaderHints hints;
    private final GroupFailures failures;

    /** @param subject what is coordinated, for messages: "group" or "transactional id" */
    public CoordinatorCalls(CoordinatorTopic topic, LeaderHints hints, String subject) {
        this.topic = topic;
        this.hints = hints;
        this.failures = new GroupFailures(hints, subject);
    }

    /**
     * Returns a coordinator's address. Creates the coordinator topic if necessary.
     *
     * @param partition maps the number of coordinator partitions to the index of the wanted one
     */
    public CompletableFuture<FindCoordinatorResponse> find(IntUnaryOperator partition) {
        return topic.whenThere()
                .thenCompose(found -> leaderOf(new PartitionId(
                        found.id(), partition.applyAsInt(found.partitions().size()))));
    }

    private CompletableFuture<FindCoordinatorResponse> leaderOf(PartitionId partition) {
        Map<String, String> details = hints.details(partition);
        String leader = details.get("leader");
        String host = details.get("host");
        String port = details.get("port");
        if (leader == null || host == null || port == null) {
            return CompletableFuture.failedFuture(new RejectedException(failures.noCoordinator(details)));
        }
        return CompletableFuture.completedFuture(FindCoordinatorResponse.newBuilder()
                .setBrokerId(Integer.parseInt(leader))
                .setHost(host)
                .setPort(Integer.parseInt(port))
                .build());
    }

    /** Runs a request on a coordinator of this broker. A refusal fails the future with the client's error. */
    public <T> CompletableFuture<T> call(Consumer<GroupListener<T>> request) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        request.accept(new GroupListener<>() {
            @Override
            public void done(T response) {
                outcome.complete(response);
            }

            @Override
            public void refused(GroupRefusal refusal) {
                outcome.completeExceptionally(new RejectedException(failure(refusal)));
            }
        });
        return outcome;
    }

    public Failure failure(GroupRefusal refusal) {
        return failures.of(refusal);
    }
}

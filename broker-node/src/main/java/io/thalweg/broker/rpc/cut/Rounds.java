package io.thalweg.broker.rpc.cut;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls to several brokers at once, and the failures of a cut. */
final class Rounds {
    static final long TIMEOUT_MILLIS = 3_000;

    private Rounds() {}

    /** Called on the thread, and completes there with all responses, or fails at the first failure or the timeout. */
    static <T> CompletableFuture<Map<BrokerId, T>> ask(
            CutThread thread,
            Map<BrokerId, CutPeer> peers,
            long timeoutMillis,
            Function<CutPeer, CompletableFuture<T>> call) {
        var round = new CompletableFuture<Map<BrokerId, T>>();
        Map<BrokerId, T> responses = new TreeMap<>();
        // The timer's task refers only to this map, so that it does not retain the responses of a finished round.
        Map<BrokerId, Runnable> awaited = new TreeMap<>();
        peers.keySet()
                .forEach(id -> awaited.put(
                        id,
                        () -> round.completeExceptionally(
                                unavailable("broker " + id + " did not respond within " + timeoutMillis + " ms"))));
        thread.schedule(timeoutMillis, () -> awaited.values().forEach(Runnable::run));
        peers.forEach((id, peer) -> call.apply(peer)
                .whenCompleteAsync(
                        (response, failure) -> {
                            awaited.remove(id);
                            if (failure != null) {
                                round.completeExceptionally(unavailable("a call to broker " + id + " failed"));
                                return;
                            }
                            responses.put(id, response);
                            if (awaited.isEmpty()) {
                                round.complete(responses);
                            }
                        },
                        thread));
        return peers.isEmpty() ? CompletableFuture.failedFuture(unavailable("no broker is active")) : round;
    }

    /** Fails unless each coordinator partition is listed exactly once. */
    static void requireShards(ClusterImage image, Stream<Integer> listed, String otherwise) {
        Map<Integer, Long> counts = listed.collect(Collectors.groupingBy(shard -> shard, Collectors.counting()));
        for (Partition shard : shards(image)) {
            if (counts.getOrDefault(shard.id().index(), 0L) != 1) {
                throw unavailable("coordinator partition " + shard.id().index() + " " + otherwise);
            }
        }
    }

    /** The coordinator partitions; empty until the first group or transaction. */
    static List<Partition> shards(ClusterImage image) {
        Topic topic = image.topic(GroupCoordinators.TOPIC);
        return topic == null ? List.of() : partitions(image, topic);
    }

    static List<Partition> partitions(ClusterImage image, Topic topic) {
        return topic.partitions().stream()
                .map(uid -> Objects.requireNonNull(image.partition(uid)))
                .toList();
    }

    static CompletionException unavailable(String cause) {
        return failure(
                "The cluster cannot take a cut now: " + cause + ". If this persists, see `thalweg cluster health`.");
    }

    static CompletionException failure(String message) {
        return new CompletionException(
                new RejectedException(Failure.of(ErrorReason.ERROR_REASON_OFFSET_NOT_YET_AVAILABLE, message)));
    }
}

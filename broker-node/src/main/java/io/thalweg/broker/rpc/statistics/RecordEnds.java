package io.thalweg.broker.rpc.statistics;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.CountRecordsRequest;
import io.thalweg.proto.v1.CountRecordsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Asks leaders which positions lie among the control records that follow the last record of a client. No record is
 * between such a position and the end of the records, so a reader may take one for the other. Thread-safe.
 */
public final class RecordEnds {
    /** The answer is only a correction: nobody waits long for it. */
    private static final long PATIENCE_MILLIS = 500;

    private final Function<Broker, BrokerReports> reports;

    public RecordEnds(Function<Broker, BrokerReports> reports) {
        this.reports = reports;
    }

    /** The end of the records for those positions that are behind it. Lacks what a leader does not tell in time. */
    public CompletableFuture<Map<PartitionId, Long>> before(Map<PartitionId, Long> positions, ClusterImage image) {
        return corrected(
                positions,
                image,
                (_, position, counts, at) ->
                        counts.getRecordsEnds(at) < position && position <= counts.getHighWatermarks(at)
                                ? counts.getRecordsEnds(at)
                                : position);
    }

    /** The log start for those positions whose records have expired. Lacks what a leader does not tell in time. */
    public CompletableFuture<Map<PartitionId, Long>> afterExpired(
            Map<PartitionId, Long> positions, ClusterImage image) {
        return corrected(
                positions,
                image,
                (partition, position, counts, at) -> partition.deliberateTrim() < counts.getLogStarts(at)
                        ? Math.max(position, counts.getLogStarts(at))
                        : position);
    }

    private interface Correction {
        long of(Partition partition, long position, CountRecordsResponse counts, int at);
    }

    private CompletableFuture<Map<PartitionId, Long>> corrected(
            Map<PartitionId, Long> positions, ClusterImage image, Correction correction) {
        Map<Broker, List<Partition>> byLeader = new HashMap<>();
        for (PartitionId id : positions.keySet()) {
            Partition partition = image.partition(id);
            BrokerId leader = partition == null ? null : partition.leader();
            Broker broker = leader == null ? null : image.broker(leader);
            if (partition != null && broker != null) {
                byLeader.computeIfAbsent(broker, any -> new ArrayList<>()).add(partition);
            }
        }
        Map<PartitionId, Long> ends = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(byLeader.entrySet().stream()
                        .map(led -> ask(led.getKey(), led.getValue(), positions, correction)
                                .thenAccept(ends::putAll))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> ends);
    }

    private CompletableFuture<Map<PartitionId, Long>> ask(
            Broker leader, List<Partition> led, Map<PartitionId, Long> positions, Correction correction) {
        CountRecordsRequest.Builder request = CountRecordsRequest.newBuilder();
        led.forEach(partition -> request.addPartitionUids(partition.uid().value())
                .addOffsets(Objects.requireNonNull(positions.get(partition.id()))));
        return reports.apply(leader)
                .count(request.build())
                .thenApply(counts -> {
                    Map<PartitionId, Long> ends = new HashMap<>();
                    for (int at = 0; at < counts.getRecordsEndsCount(); at++) {
                        long position = request.getOffsets(at);
                        long corrected = correction.of(led.get(at), position, counts, at);
                        if (corrected != position) {
                            ends.put(led.get(at).id(), corrected);
                        }
                    }
                    return ends;
                })
                .exceptionally(silent -> Map.of())
                .completeOnTimeout(Map.of(), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
}

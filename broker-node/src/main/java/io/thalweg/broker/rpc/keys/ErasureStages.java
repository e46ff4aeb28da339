package io.thalweg.broker.rpc.keys;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.proto.v1.DescribeErasureResponse;
import io.thalweg.proto.v1.DescribeErasureResponse.Stage;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides from the reports of all brokers how far an erasure has come. Pure. */
final class ErasureStages {
    private ErasureStages() {}

    /** @param reports of the brokers that have responded */
    static DescribeErasureResponse.Builder of(
            List<BrokerId> brokers, List<BrokerId> replicas, Map<BrokerId, PeerKeyResponse.Erasure> reports) {
        long removedMillis = replicas.stream()
                .map(reports::get)
                .mapToLong(report ->
                        report != null && report.hasRemovedMillis() ? report.getRemovedMillis() : Long.MAX_VALUE)
                .max()
                .orElseThrow();
        DescribeErasureResponse.Builder response = DescribeErasureResponse.newBuilder();
        if (removedMillis != Long.MAX_VALUE) {
            response.setRemovedMillis(removedMillis);
        }
        brokers.stream()
                .sorted(Comparator.comparingInt(BrokerId::value))
                .forEach(id -> response.addBrokersBuilder()
                        .setId(id.value())
                        .setReplica(replicas.contains(id))
                        .setStage(stage(reports.get(id), replicas.contains(id), removedMillis)));
        return response;
    }

    /** Combines the stages of two partitions, for the same brokers. */
    static DescribeErasureResponse.Builder both(
            DescribeErasureResponse.Builder one, DescribeErasureResponse.Builder other) {
        DescribeErasureResponse.Builder both = DescribeErasureResponse.newBuilder();
        if (one.hasRemovedMillis() && other.hasRemovedMillis()) {
            both.setRemovedMillis(Math.max(one.getRemovedMillis(), other.getRemovedMillis()));
        }
        for (int at = 0; at < one.getBrokersCount(); at++) {
            var first = one.getBrokers(at);
            var second = other.getBrokers(at);
            both.addBrokers(first.toBuilder()
                    .setReplica(first.getReplica() || second.getReplica())
                    .setStageValue(Math.min(first.getStageValue(), second.getStageValue())));
        }
        return both;
    }

    /** A former replica may have been deleted long after the others lost the records, if its broker was down. */
    private static Stage stage(PeerKeyResponse.@Nullable Erasure report, boolean replica, long removedMillis) {
        if (report == null) {
            return Stage.STAGE_UNKNOWN;
        }
        if (replica && !report.hasRemovedMillis()) {
            return Stage.STAGE_IN_LOG;
        }
        long droppedMillis = replica ? report.getRemovedMillis() : Math.max(removedMillis, report.getDroppedMillis());
        return report.getErasedBeforeMillis() > droppedMillis && !report.getIndexed()
                ? Stage.STAGE_ERASED
                : Stage.STAGE_IN_FILES;
    }
}

package io.thalweg.broker.rpc.admin;

import io.thalweg.proto.v1.BrokerCondition;
import io.thalweg.proto.v1.DescribePartitionsResponse;
import io.thalweg.proto.v1.ReportReplicasResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Brokers whose partitions have 100 bytes each. */
final class MeasuredDisks {
    long freeBytes = 1L << 30;
    boolean responding = true;
    int sizeCalls;

    final MovePace pace = new MovePace(
            (peer, request) -> {
                sizeCalls++;
                var response = DescribePartitionsResponse.newBuilder();
                request.getPartitionsList()
                        .forEach(index -> response.addPositionsBuilder()
                                .setPartition(index)
                                .setSizeBytes(100));
                return respond(response.build());
            },
            (peer, request) -> respond(ReportReplicasResponse.newBuilder()
                    .setCondition(BrokerCondition.newBuilder().setFreeBytes(freeBytes))
                    .build()));

    private <T> CompletableFuture<T> respond(T response) {
        return responding
                ? CompletableFuture.completedFuture(response)
                : CompletableFuture.failedFuture(new IOException("no response"));
    }
}

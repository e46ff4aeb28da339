package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.proto.v1.BrokerStatistics;
import io.thalweg.proto.v1.DescribePartitionsResponse;
import io.thalweg.proto.v1.PartitionPositions;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ReplicaRebuilderTest {

    private static final long AFTER = 60_000;
    private static final long THROTTLE = 100_000;
    private static final long GIB = 1L << 30;

    private final LaggingMetadata metadata = new LaggingMetadata(4, FeatureLevel.SUPPORTED);
    private CompletableFuture<BrokerStatistics> disk = withFreeBytes(3 * GIB);
    private final ReplicaRebuilder rebuilder = new ReplicaRebuilder(
            new MetadataChanges(
                    (command, served, timeout) -> metadata.propose(command, served, timeout)
                            .whenComplete((reply, failure) -> metadata.catchUp()),
                    metadata.view,
                    UUID::randomUUID),
            (peer, request) -> CompletableFuture.completedFuture(DescribePartitionsResponse.newBuilder()
                    .addPositions(PartitionPositions.newBuilder().setSizeBytes(GIB))
                    .build()),
            broker -> disk,
            AFTER,
            THROTTLE);

    private static CompletableFuture<BrokerStatistics> withFreeBytes(long bytes) {
        return CompletableFuture.completedFuture(BrokerStatistics.newBuilder()
                .setDiskTotalBytes(20 * GIB)
                .setDiskFreeBytes(bytes)
                .build());
    }

    @BeforeEach
    void loseABroker() {
        metadata.elsewhere(metadata.creation("t"));
        fence(3);
        rebuilder.poll(false, 0);
    }

    private void fence(int id) {
        Broker broker = Objects.requireNonNull(metadata.image().broker(new BrokerId(id)));
        metadata.elsewhere(new Command.FenceBrokers(List.of(broker.identity())));
        metadata.catchUp();
    }

    private List<Long> throttles() {
        return MoveBatches.moving(metadata.image()).stream()
                .map(partition ->
                        Objects.requireNonNull(partition.reassignment()).throttle())
                .toList();
    }

    @Test
    void shouldStartThrottledMovesOnlyAsTheMetadataLeader() {
        rebuilder.poll(false, AFTER);
        assertThat(metadata.proposed).isEmpty();

        rebuilder.poll(true, AFTER);

        assertThat(throttles()).containsExactly(THROTTLE);
    }

    @Test
    void shouldKeepATenthOfTheDiskFree() {
        disk = withFreeBytes(3 * GIB - 1);

        rebuilder.poll(true, AFTER);

        assertThat(metadata.proposed).isEmpty();
    }

    @Test
    void shouldRetryAfterFailedCalls() {
        disk = CompletableFuture.failedFuture(new IOException("no response"));
        rebuilder.poll(true, AFTER);
        disk = withFreeBytes(3 * GIB);
        metadata.reachable = false;
        rebuilder.poll(true, 2 * AFTER);
        assertThat(throttles()).isEmpty();

        metadata.reachable = true;
        rebuilder.poll(true, 3 * AFTER);

        assertThat(throttles()).hasSize(1);
    }

    @Test
    void shouldCancelAMoveWhoseTargetStaysDown() {
        rebuilder.poll(true, AFTER);
        fence(4);
        rebuilder.poll(true, AFTER);
        assertThat(throttles()).hasSize(1);

        rebuilder.poll(true, 2 * AFTER);

        assertThat(throttles()).isEmpty();
    }
}

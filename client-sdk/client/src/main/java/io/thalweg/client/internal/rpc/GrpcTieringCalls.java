package io.thalweg.client.internal.rpc;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.admin.TieringState;
import io.thalweg.client.internal.runtime.port.TieringCalls;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AlterTieringRequest;
import io.thalweg.proto.v1.DescribeTieringRequest;
import io.thalweg.proto.v1.DescribeTieringResponse;
import io.thalweg.proto.v1.EnableTieringRequest;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** {@link TieringCalls} over gRPC. */
record GrpcTieringCalls(Function<BrokerAddress, AdminServiceGrpc.AdminServiceStub> stubs) implements TieringCalls {
    @Override
    public CompletableFuture<TieringState> describe(BrokerAddress broker) {
        return UnaryCall.<DescribeTieringResponse, TieringState>start(
                answer -> stubs.apply(broker).describeTiering(DescribeTieringRequest.getDefaultInstance(), answer),
                GrpcTieringCalls::state);
    }

    @Override
    public CompletableFuture<TieringState> setBackup(BrokerAddress broker, boolean enabled) {
        return alter(broker, AlterTieringRequest.newBuilder().setBackup(enabled).build());
    }

    @Override
    public CompletableFuture<TieringState> move(
            BrokerAddress broker, String location, String endpoint, String region, String envPrefix) {
        var target = EnableTieringRequest.newBuilder()
                .setLocation(location)
                .setEndpoint(endpoint)
                .setRegion(region);
        return alter(
                broker,
                AlterTieringRequest.newBuilder()
                        .setMove(target)
                        .setEnvPrefix(envPrefix)
                        .build());
    }

    private CompletableFuture<TieringState> alter(BrokerAddress broker, AlterTieringRequest request) {
        return UnaryCall.<DescribeTieringResponse, TieringState>start(
                answer -> stubs.apply(broker).alterTiering(request, answer), GrpcTieringCalls::state);
    }

    private static TieringState state(DescribeTieringResponse tier) {
        return new TieringState(
                tier.getLocation(),
                tier.getEndpoint(),
                tier.getTierId(),
                tier.getNextLocation(),
                tier.getNextEndpoint(),
                tier.getBackupEnabled(),
                tier.getBackupWriter(),
                tier.getCutMillis() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(tier.getCutMillis())),
                Instant.ofEpochMilli(tier.getNowMillis()),
                tier.getMetadataIndex());
    }
}

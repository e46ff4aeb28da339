package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.admin.TieringState;
import java.util.concurrent.CompletableFuture;

/** The calls for the continuous backup and for moves of the tier. Each is one attempt. */
public interface TieringCalls {

    CompletableFuture<TieringState> describe(BrokerAddress broker);

    CompletableFuture<TieringState> setBackup(BrokerAddress broker, boolean enabled);

    CompletableFuture<TieringState> move(
            BrokerAddress broker, String location, String endpoint, String region, String envPrefix);
}

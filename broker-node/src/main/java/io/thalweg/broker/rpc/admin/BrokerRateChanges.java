package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.proto.v1.AlterBrokerRatesRequest;
import io.thalweg.proto.v1.AlterBrokerRatesResponse;
import java.util.concurrent.CompletableFuture;

/** Changes the replication rates of brokers. Thread-safe, never blocks. */
record BrokerRateChanges(FreshImages images, MetadataChanges proposals) {

    CompletableFuture<AlterBrokerRatesResponse> alter(AlterBrokerRatesRequest request) {
        return images.next()
                .thenCompose(image -> propose(image, request))
                .thenApply(index -> AlterBrokerRatesResponse.newBuilder()
                        .setMetadataIndex(index)
                        .build());
    }

    private CompletableFuture<Long> propose(ClusterImage image, AlterBrokerRatesRequest request) {
        var command = new Command.SetBrokerRates(
                request.getBrokerId(),
                request.getSetMap(),
                request.getUnsetList().stream().distinct().toList());
        // kafka-reassign-partitions --verify always removes the rates, also where there are none.
        if (command.set().isEmpty() && image.rates().of(command.broker()).isEmpty()) {
            return proposals.unchanged(image);
        }
        if (CommandApply.apply(image, command, image.index() + 1).reply() instanceof CommandReply.Rejected rejected) {
            return CompletableFuture.failedFuture(new RejectedException(Replies.failure(rejected)));
        }
        return request.getValidateOnly()
                ? CompletableFuture.completedFuture(image.index())
                : proposals.accepted(command, false);
    }
}

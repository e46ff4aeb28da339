package io.thalweg.broker.rpc.keys;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.access.Descendants;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.PeerKeyRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Takes the cleaner's questions to the leaders of other partitions.
 *
 * @param metadata completes when a command is applied, and fails otherwise
 */
public record DescendantCalls(ImageView view, KeyLeaders leaders, Function<Command, CompletableFuture<Void>> metadata)
        implements Descendants {

    @Override
    public CompletableFuture<Progress> progress(PartitionId partition) {
        var request = PeerKeyRequest.newBuilder().setDescribeCleaning(PeerKeyRequest.Probe.getDefaultInstance());
        return leaders.send(view.image(), partition, request.build()).thenApply(response -> {
            var cleaning = response.getCleaning();
            return new Progress(cleaning.getLogStart(), cleaning.getCleanedTo(), cleaning.getStableEnd());
        });
    }

    @Override
    public CompletableFuture<List<Boolean>> haveRecords(PartitionId partition, List<ByteBuffer> keys, long below) {
        var request = PeerKeyRequest.newBuilder().setInherited(true);
        request.getFindSuccessorsBuilder().setBelow(below);
        keys.forEach(key -> request.getFindSuccessorsBuilder().addKeys(ByteString.copyFrom(key.duplicate())));
        return leaders.send(view.image(), partition, request.build())
                .thenApply(response -> response.getSuccessors().getFoundList());
    }

    @Override
    public CompletableFuture<Void> store(TopicId topic, GrowthChange.Absorb change) {
        return metadata.apply(new Command.ChangeGrowth(topic, change));
    }
}

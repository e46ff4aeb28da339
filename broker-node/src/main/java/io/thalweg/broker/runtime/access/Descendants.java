package io.thalweg.broker.runtime.access;

import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the cleaner of an indexed partition needs of the partitions to which its keys have moved. Never blocks. */
public interface Descendants {
    /** @param cleanedTo below it, each key has one record, which is committed and old enough to supersede others */
    record Progress(long logStart, long cleanedTo, long stableEnd) {}

    CompletableFuture<Progress> progress(PartitionId partition);

    /** Whether each key has a record below an offset. */
    CompletableFuture<List<Boolean>> haveRecords(PartitionId partition, List<ByteBuffer> keys, long below);

    /** Completes when the metadata has the change. */
    CompletableFuture<Void> store(TopicId topic, GrowthChange.Absorb change);
}

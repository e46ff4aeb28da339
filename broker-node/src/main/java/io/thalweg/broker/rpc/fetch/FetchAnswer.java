package io.thalweg.broker.rpc.fetch;

import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.stream.FilePayload;
import io.thalweg.stream.Payload;
import org.jspecify.annotations.Nullable;

/**
 * What a fetch stream tells its client.
 *
 * @param event all of it, but for batches that were read from the disk
 * @param batches those, or null; whoever has the answer gives them back
 * @param files batches that were left in their files, or null; whoever has the answer releases them
 */
record FetchAnswer(
        FetchEvent event,
        @Nullable Payload batches,
        @Nullable FilePayload files) {

    FetchAnswer(FetchEvent event, @Nullable Payload batches) {
        this(event, batches, null);
    }
    /** One without batches from the disk. */
    static FetchAnswer of(FetchEvent event) {
        return new FetchAnswer(event, null);
    }
}

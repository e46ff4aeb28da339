package io.thalweg.broker.rpc.fetch;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.stream.Payload;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * What every fetch needs.
 *
 * @param view where topics are looked up
 * @param partitions what is read from
 * @param hints where to go instead
 * @param listener hears of bytes and errors
 * @param readers threads that may block on the disk
 * @param fileMoves threads that move unsent file payloads to memory and close their files. They must not queue behind
 *     reads, because the event loop polls a payload until it is moved
 * @param memory for what is read from the disk
 * @param timer ends waits; its one thread only hands over to {@code readers}
 */
public record FetchParts(
        ImageView view,
        PartitionAccess partitions,
        LeaderHints hints,
        RequestListener listener,
        Executor readers,
        Executor fileMoves,
        Payload.Source memory,
        ScheduledExecutorService timer) {}

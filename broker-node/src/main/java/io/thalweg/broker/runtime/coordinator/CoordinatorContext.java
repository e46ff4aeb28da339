package io.thalweg.broker.runtime.coordinator;

import io.thalweg.metadata.model.PartitionId;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What all coordinator partitions of a broker share.
 *
 * @param shards creates the empty shards of a term
 * @param clockMillis milliseconds of a monotonic clock
 * @param removed is told of a partition that is no longer hosted here
 */
public record CoordinatorContext<S extends Iterable<Shard>>(
        Function<Term, S> shards, RowObserver observer, LongSupplier clockMillis, Consumer<PartitionId> removed) {
    /** Sees each committed row that is added (no former value), changed, or removed (no value), on every replica. */
    public interface RowObserver {
        void onRow(NavigableMap<byte[], byte[]> table, byte[] key, byte @Nullable [] former, byte @Nullable [] value);
    }
}

package io.thalweg.broker.producer;

import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The place where the producer rows of one log are stored and cached.
 *
 * @param reader null if rows cannot be read back, so that all of them stay in memory
 */
public record ProducerStore(@Nullable Reader reader, ProducerCache.Account cache) {
    /** Reads the derived tables of one log, as of the last completed write. */
    public interface Reader {
        byte @Nullable [] value(byte table, byte[] key);

        /** Visits keys and values in key order, until the visitor returns false. */
        void scan(byte table, byte[] firstKey, BiPredicate<byte[], byte[]> visitor);
    }

    /** For a replica without a store. */
    public static ProducerStore none() {
        return new ProducerStore(null, new ProducerCache(Long.MAX_VALUE).open());
    }
}

package io.thalweg.broker.runtime.access;

import io.thalweg.broker.keys.DefaultHash;
import org.jspecify.annotations.Nullable;

/**
 * What is known of how a writer has placed the keys of a batch.
 *
 * @param count the partition count that it has used; 0 if it has placed no record by its key; or {@link #UNSTATED}
 * @param stated whether the writer has named the count, and can thus move the records of a rejected batch
 * @param keyless whether it says that no record has a key
 * @param usualHash the default of its library; null if the library is unknown
 * @param client a hash of the user, client id and address of a Kafka client, or {@link #NO_CLIENT}
 */
public record KeyClaim(
        int count,
        boolean stated,
        boolean keyless,
        @Nullable DefaultHash usualHash,
        long client) {
    public static final int UNSTATED = -1;
    public static final long NO_CLIENT = 0;
    public static final KeyClaim NONE = new KeyClaim(UNSTATED, false, false, DefaultHash.MURMUR2, NO_CLIENT);
}

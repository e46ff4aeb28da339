package io.thalweg.cli.console.scan;

import com.google.protobuf.ByteString;
import io.thalweg.client.api.Position;
import io.thalweg.proto.v1.HistoryResponse;
import org.jspecify.annotations.Nullable;

/** What a search reads. Calls wait, and fail with {@code ThalwegException}. */
public interface TopicLog {
    /** Whole batches from the one with that offset on: at least one whatever its size, unless a quota holds it back. */
    byte[] fetch(int partition, long offset, int maxBytes);

    long offsetOf(int partition, Position position);

    /** One page of a key's records from the key index, or null if the index does not respond with one soon. */
    @Nullable
    HistoryResponse history(ByteString key, long fromOffset, int maxRecords);
}

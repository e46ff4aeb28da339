package io.thalweg.broker.keys;

import io.thalweg.broker.record.BatchKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a lookup has found.
 *
 * @param records oldest first
 * @param nextOffset where a history continues; -1 after its last page
 * @param end the lookup has examined the log below this offset, in this leader epoch
 */
public record KeyResult(
        List<KeyedRecord> records, long nextOffset, long hash, long leaderEpoch, long end, long readBytes) {

    /** The expected version of a key without a record, or whose last record is a tombstone. */
    public static final long ABSENT = -1;

    /** The key's last record; null if the key is absent. */
    public @Nullable KeyedRecord latest() {
        return records.isEmpty() || records.get(0).isTombstone() ? null : records.get(0);
    }

    /** The keys of a batch that the leader may append only if this result still holds. */
    public BatchKeys asCondition() {
        return BatchKeys.unchangedSince(hash, leaderEpoch, end);
    }
}

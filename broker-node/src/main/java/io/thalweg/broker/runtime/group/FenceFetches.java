package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.SplitGate.Fence;
import io.thalweg.broker.security.quota.ClientIdentity;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Which of Kafka's clients are busy with records from below a fence. Their groups do not tell the coordinator how far
 * they are before their first commit. A client id is busy while any of its connections is, so clients that share an id
 * can only make each other's groups wait longer. Thread-safe.
 */
public final class FenceFetches {
    private static final int MAX_IDS = 5_000;
    private static final int MAX_CONNECTIONS = 16;

    /** With the coordinator's minute, this exceeds the default {@code max.poll.interval.ms}. */
    static final long PROCESSING_MILLIS = 260_000;

    /** Kafka's Java client fetches once ahead, and then not before the application polls again. */
    static final int FETCHES_TO_FINISH = 3;

    private record Key(Fence fence, String clientId) {}

    private record Reader(long belowMillis, int laterFetches) {}

    private final Map<Key, Map<Integer, Reader>> busy = new LinkedHashMap<>(16, 0.75f, true);
    private final LongSupplier clockMillis;

    public FenceFetches(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    public synchronized void onFetch(
            PartitionId partition, List<Split> splits, ClientIdentity client, int connection, long offset) {
        for (Split split : splits) {
            if (partition.index() < split.formerCount()) {
                note(
                        new Key(new Fence(partition, split.fenceOf(partition.index())), client.clientId()),
                        connection,
                        offset);
            }
        }
    }

    /** @param clientId as the member has sent it */
    public synchronized boolean readsBelow(Fence fence, String clientId) {
        var key = new Key(fence, new ClientIdentity("", clientId, "").clientId());
        long now = clockMillis.getAsLong();
        return busy.getOrDefault(key, Map.of()).values().stream()
                .anyMatch(reader -> now - reader.belowMillis() < PROCESSING_MILLIS);
    }

    private void note(Key key, int connection, long offset) {
        if (offset < key.fence().offset()) {
            Map<Integer, Reader> readers = busy.computeIfAbsent(key, _ -> new LinkedHashMap<>(4, 0.75f, true));
            readers.put(connection, new Reader(clockMillis.getAsLong(), 0));
            dropEldest(readers, MAX_CONNECTIONS);
            dropEldest(busy, MAX_IDS);
            return;
        }
        Map<Integer, Reader> readers = busy.get(key);
        if (readers != null) {
            readers.computeIfPresent(
                    connection,
                    (_, reader) -> reader.laterFetches() + 1 < FETCHES_TO_FINISH
                            ? new Reader(reader.belowMillis(), reader.laterFetches() + 1)
                            : null);
        }
    }

    private static void dropEldest(Map<?, ?> map, int limit) {
        if (map.size() > limit) {
            map.remove(map.keySet().iterator().next());
        }
    }
}

package io.thalweg.broker.transaction;

import java.nio.charset.StandardCharsets;

/** Maps a group name or a transactional id to its coordinator partition, alike on every broker and in every version. */
public final class CoordinatorHash {
    private CoordinatorHash() {}

    /** @param partitions the number of partitions of the coordinator topic, above zero */
    public static int partition(String name, int partitions) {
        int hash = 0x811c9dc5;
        for (byte octet : name.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (octet & 0xff)) * 0x01000193;
        }
        return Integer.remainderUnsigned(hash, partitions);
    }
}

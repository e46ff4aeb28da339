package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.group.GroupId;
import io.thalweg.metadata.model.PartitionId;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The head and the pages of one group in one partition. Only {@link ShareTable} changes them. */
final class StoredState {
    final GroupId group;
    final PartitionId partition;
    /** The key of the head's row. */
    final byte[] key;

    final SortedMap<Long, byte[]> pages = new TreeMap<>();
    StateHead head;

    /** The highest partition count of the topic that a coordinator knew when it stored the head; 0 if none did. */
    int topicPartitions;

    StoredState(GroupId group, PartitionId partition, StateHead head) {
        this.group = group;
        this.partition = partition;
        this.key = ShareRows.headKey(group, partition);
        this.head = head;
    }

    /** The size of a page as a row; 0 for an absent or empty page. */
    long sizeOf(byte @Nullable [] page) {
        return page == null || page.length == 0 ? 0 : ShareRows.pageRowBytes(key, page);
    }

    /** By how many bytes these pages would enlarge the state. */
    long growth(Map<Long, byte[]> changed) {
        long bytes = 0;
        for (Map.Entry<Long, byte[]> page : changed.entrySet()) {
            bytes += sizeOf(page.getValue()) - sizeOf(pages.get(page.getKey()));
        }
        return bytes;
    }
}

package io.thalweg.broker.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.metadata.model.PartitionId;
import java.util.Comparator;

/** One partition as one share group reads it. */
public record ShareKey(GroupId group, PartitionId partition) implements Comparable<ShareKey> {
    private static final Comparator<ShareKey> ORDER =
            Comparator.comparing(ShareKey::group).thenComparing(ShareKey::partition);

    @Override
    public int compareTo(ShareKey other) {
        return ORDER.compare(this, other);
    }
}

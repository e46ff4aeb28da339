package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Fills a {@link ShareTable} from committed rows, and repairs it. Rows can be missing after a forced recovery, or if
 * only the first batches of a large decision were committed.
 *
 * <ul>
 *   <li>A row whose group or head is missing is removed.
 *   <li>A state with the wrong number of pages restarts at its lowest unfinished offset, so that no record is skipped.
 * </ul>
 */
final class TableRestore implements ShareRows.Reader {
    private final ShareTable table;
    private final Map<ShareKey, Integer> pageCounts = new HashMap<>();
    private final List<byte[]> orphans = new ArrayList<>();

    TableRestore(ShareTable table) {
        this.table = table;
    }

    void restore(byte[] key, byte[] value) {
        ShareRows.decode(key, value, this);
        // The rows that the table derives from a restored row are already stored.
        table.decide(true);
    }

    @Override
    public void epoch(long lastIssued) {
        table.issueEpochsAbove(lastIssued);
    }

    @Override
    public void group(GroupId id, int epoch, Map<String, String> settings, List<String> followedTopics) {
        var group = new ShareGroup(id, settings);
        group.epoch = epoch;
        group.followedTopics.addAll(followedTopics);
        table.put(group);
    }

    @Override
    public void member(GroupId id, ShareMember member) {
        ShareGroup group = table.find(id);
        if (group == null) {
            orphans.add(ShareRows.memberKey(id, member.id()));
        } else {
            table.put(group, member);
        }
    }

    @Override
    public void head(GroupId id, PartitionId partition, StateHead head, int pageCount, int topicPartitions) {
        ShareGroup group = table.find(id);
        table.issueEpochsAbove(head.ownerEpoch());
        if (group == null) {
            orphans.add(ShareRows.headKey(id, partition));
        } else {
            StoredState state = table.put(group, partition, head);
            state.topicPartitions = topicPartitions;
            pageCounts.put(new ShareKey(id, partition), pageCount);
        }
    }

    @Override
    public void page(GroupId id, PartitionId partition, long number, byte[] content) {
        ShareGroup group = table.find(id);
        StoredState state = group == null ? null : group.states.get(partition);
        if (state == null) {
            orphans.add(ShareRows.page(ShareRows.headKey(id, partition), number, content)
                    .key());
        } else {
            table.putPage(state, number, content);
        }
    }

    /** Adds the repairs to the table's current decision. */
    void repair() {
        orphans.forEach(table::removeRow);
        for (ShareGroup group : table.groups()) {
            for (StoredState state : List.copyOf(group.states.values())) {
                if (pageCounts.getOrDefault(new ShareKey(group.id, state.partition), 0) != state.pages.size()) {
                    long offset = state.head.startOffset();
                    table.note(
                            group.id,
                            "the stored state of " + state.partition + " is incomplete; records from offset " + offset
                                    + " on are delivered again");
                    table.restart(group, state.partition, table.nextEpoch(), offset);
                }
            }
        }
        orphans.clear();
        pageCounts.clear();
    }
}

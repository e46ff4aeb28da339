package io.thalweg.broker.runtime.group.undo;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.RowFields;
import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.runtime.group.undo.SavedEntry.Change;
import io.thalweg.broker.runtime.group.undo.SavedEntry.Head;
import io.thalweg.broker.runtime.group.undo.SavedEntry.Part;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.undo.UndoTerms;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one coordinator partition, and their rows; docs/design/coordinator.md has the layout. A head is
 * written after its parts and removed before them, so any prefix of a decision leaves whole entries and orphaned parts.
 */
final class SavedEntries {
    /** Beyond this, a group's oldest commit goes first, so that consumers displace no reset or deletion. */
    static final int MAX_PER_GROUP = 100;

    private static final int VERSION = 1;
    private static final byte[] LAST_NUMBER_KEY = {RowKind.UNDO_ENTRY.code};

    private final NavigableMap<Long, SavedEntry> byNumber = new TreeMap<>();
    private final Map<GroupId, List<SavedEntry>> byGroup = new HashMap<>();
    private final List<Row> rows = new ArrayList<>();
    private long lastNumber;

    /** Restores the rows in the order of their keys. The next {@link #takeRows} removes the orphans. */
    void restore(byte[] keyBytes, byte[] valueBytes) {
        try (var key = new DataInputStream(new ByteArrayInputStream(keyBytes));
                var value = new DataInputStream(new ByteArrayInputStream(valueBytes))) {
            if (value.readByte() != VERSION) {
                throw new IllegalArgumentException("unknown version of an undo row: " + valueBytes[0]);
            }
            byte kind = key.readByte();
            if (key.available() == 0) {
                lastNumber = value.readLong();
                return;
            }
            var group = new GroupId(key.readUTF());
            long number = key.readLong();
            SavedEntry entry = byNumber.get(number);
            if (kind == RowKind.UNDO_ENTRY.code) {
                index(new SavedEntry(number, readHead(group, value)));
            } else if (entry == null) {
                rows.add(new Row(keyBytes, null));
            } else {
                entry.parts.put(
                        RowFields.readPartition(key),
                        new Part(value.readLong(), value.readInt(), value.readAllBytes()));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("an undo row is truncated", e);
        }
    }

    /** The rows of the changes since the last call. */
    List<Row> takeRows() {
        List<Row> taken = List.copyOf(rows);
        rows.clear();
        return taken;
    }

    /** Oldest first. */
    Collection<SavedEntry> all() {
        return byNumber.values();
    }

    /** Oldest first. */
    List<SavedEntry> of(GroupId group) {
        return byGroup.getOrDefault(group, List.of());
    }

    @Nullable
    SavedEntry get(long number) {
        return byNumber.get(number);
    }

    SavedEntry add(Head head, Map<PartitionId, Part> parts) {
        List<SavedEntry> own = of(head.group());
        if (own.size() >= MAX_PER_GROUP) {
            remove(own.stream()
                    .min(Comparator.comparing(entry -> entry.head.change() != Change.COMMIT))
                    .orElseThrow());
        }
        var entry = new SavedEntry(++lastNumber, head);
        rows.add(new Row(LAST_NUMBER_KEY, RowFields.bytes(VERSION, out -> out.writeLong(lastNumber))));
        index(entry);
        extend(entry, parts);
        put(entry, head);
        return entry;
    }

    /** Adds the partitions that the entry lacks. */
    void extend(SavedEntry entry, Map<PartitionId, Part> parts) {
        parts.forEach((partition, part) -> {
            if (entry.parts.putIfAbsent(partition, part) == null) {
                rows.add(new Row(key(entry, partition), RowFields.bytes(VERSION, out -> {
                    out.writeLong(part.offset());
                    out.writeInt(part.topicPartitions());
                    out.write(part.state());
                })));
            }
        });
    }

    void put(SavedEntry entry, Head head) {
        entry.head = head;
        rows.add(new Row(key(entry, null), RowFields.bytes(VERSION, out -> {
            out.writeBoolean(head.queue());
            out.writeUTF(head.change().name());
            out.writeUTF(head.terms().user());
            out.writeLong(head.terms().timeMillis());
            out.writeLong(head.terms().deadlineMillis());
            out.writeLong(head.terms().aclHash());
            out.writeLong(head.cause());
            out.write(head.settings());
        })));
    }

    private static Head readHead(GroupId group, DataInputStream in) throws IOException {
        return new Head(
                group,
                in.readBoolean(),
                Change.valueOf(in.readUTF()),
                new UndoTerms(in.readUTF(), in.readLong(), in.readLong(), in.readLong()),
                in.readLong(),
                in.readAllBytes());
    }

    void remove(SavedEntry entry) {
        byNumber.remove(entry.number());
        byGroup.computeIfPresent(entry.head.group(), (_, own) -> own.remove(entry) && own.isEmpty() ? null : own);
        rows.add(new Row(key(entry, null), null));
        entry.parts.keySet().forEach(partition -> rows.add(new Row(key(entry, partition), null)));
    }

    /** Removes the positions in these topics, and the entries that then have nothing to restore. */
    void forgetTopics(Set<TopicId> deleted) {
        for (SavedEntry entry : List.copyOf(all())) {
            List<PartitionId> gone = entry.parts.keySet().stream()
                    .filter(partition -> deleted.contains(partition.topic()))
                    .toList();
            boolean restoresSettings = entry.head.queue() && entry.head.change() == Change.DELETION;
            if (gone.size() == entry.parts.size() && !restoresSettings) {
                remove(entry);
            } else {
                entry.parts.keySet().removeIf(partition -> deleted.contains(partition.topic()));
                gone.forEach(partition -> rows.add(new Row(key(entry, partition), null)));
            }
        }
    }

    private void index(SavedEntry entry) {
        byNumber.put(entry.number(), entry);
        byGroup.computeIfAbsent(entry.head.group(), _ -> new ArrayList<>(1)).add(entry);
    }

    /** @param partition null for the head */
    private static byte[] key(SavedEntry entry, @Nullable PartitionId partition) {
        return RowFields.bytes(partition == null ? RowKind.UNDO_ENTRY.code : RowKind.UNDO_POSITION.code, out -> {
            out.writeUTF(entry.head.group().value());
            out.writeLong(entry.number());
            if (partition != null) {
                RowFields.writePartition(out, partition);
            }
        });
    }
}

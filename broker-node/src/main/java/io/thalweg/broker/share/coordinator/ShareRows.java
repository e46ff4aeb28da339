package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.RowFields;
import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.ShareGroupDescription.Member;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows of share groups as bytes; docs/design/coordinator.md has the layout. A value starts with a version byte.
 * Strings are length-prefixed modified UTF-8, and numbers are big-endian. In key order, each row follows the rows that
 * it belongs to.
 */
final class ShareRows {
    /** In place of a head's page count, while a write that needs several batches is incomplete. */
    static final int INCOMPLETE = -1;

    private static final byte VERSION = 1;
    private static final int HEAD_BYTES = 1 + 7 * Long.BYTES + 2 * Integer.BYTES;

    /** More than a record takes beside its key and value. */
    private static final int RECORD_BYTES = 32;

    private ShareRows() {}

    /** Receives a decoded row. */
    interface Reader {
        void epoch(long lastIssued);

        void group(GroupId group, int epoch, Map<String, String> settings, List<String> followedTopics);

        void member(GroupId group, ShareMember member);

        void head(GroupId group, PartitionId partition, StateHead head, int pageCount, int topicPartitions);

        void page(GroupId group, PartitionId partition, long number, byte[] content);
    }

    static boolean owns(byte[] key) {
        return key.length > 0 && key[0] >= RowKind.SHARE_EPOCH.code && key[0] <= RowKind.SHARE_PAGE.code;
    }

    static Row epoch(long lastIssued) {
        return new Row(
                new byte[] {RowKind.SHARE_EPOCH.code}, RowFields.bytes(VERSION, out -> out.writeLong(lastIssued)));
    }

    static byte[] groupKey(GroupId group) {
        return RowFields.bytes(RowKind.SHARE_GROUP.code, out -> out.writeUTF(group.value()));
    }

    static Row group(ShareGroup group) {
        return new Row(groupKey(group.id), RowFields.bytes(VERSION, out -> {
            out.writeInt(group.epoch);
            out.writeInt(group.storedSettings().size());
            for (Map.Entry<String, String> setting : group.storedSettings().entrySet()) {
                out.writeUTF(setting.getKey());
                out.writeUTF(setting.getValue());
            }
            if (!group.followedTopics.isEmpty()) {
                out.writeInt(group.followedTopics.size());
                for (String topic : group.followedTopics) {
                    out.writeUTF(topic);
                }
            }
        }));
    }

    static byte[] memberKey(GroupId group, String member) {
        return RowFields.bytes(RowKind.SHARE_MEMBER.code, out -> {
            out.writeUTF(group.value());
            out.writeUTF(member);
        });
    }

    static Row member(GroupId group, ShareMember member) {
        return new Row(memberKey(group, member.id()), RowFields.bytes(VERSION, out -> {
            out.writeInt(member.epoch());
            out.writeInt(member.previousEpoch());
            out.writeUTF(member.description().clientId());
            out.writeUTF(member.description().host());
            out.writeUTF(member.description().rack());
            out.writeInt(member.topics().size());
            for (String topic : member.topics()) {
                out.writeUTF(topic);
            }
            out.writeInt(member.assignment().size());
            for (Map.Entry<TopicId, Integer> topic : member.assignment().entrySet()) {
                RowFields.writeTopic(out, topic.getKey());
                out.writeInt(topic.getValue());
            }
        }));
    }

    static byte[] headKey(GroupId group, PartitionId partition) {
        return RowFields.bytes(RowKind.SHARE_HEAD.code, out -> {
            out.writeUTF(group.value());
            RowFields.writePartition(out, partition);
        });
    }

    static Row head(StoredState state, int pageCount) {
        StateHead head = state.head;
        ByteBuffer value = ByteBuffer.allocate(HEAD_BYTES)
                .put(VERSION)
                .putLong(head.stateEpoch())
                .putLong(head.ownerEpoch())
                .putLong(head.leaderEpoch())
                .putLong(head.sequence())
                .putLong(head.readPosition())
                .putLong(head.startOffset())
                .putLong(head.unfinished())
                .putInt(pageCount)
                .putInt(state.topicPartitions);
        return new Row(state.key, value.array());
    }

    /** @param content empty to remove the page */
    static Row page(byte[] headKey, long number, byte[] content) {
        byte[] key = ByteBuffer.allocate(headKey.length + Long.BYTES)
                .put(headKey)
                .putLong(number)
                .put(0, RowKind.SHARE_PAGE.code)
                .array();
        if (content.length == 0) {
            return new Row(key, null);
        }
        ByteBuffer value = ByteBuffer.allocate(1 + content.length).put(VERSION).put(content);
        return new Row(key, value.array());
    }

    /** An upper bound of the bytes that a page takes in a batch. */
    static long pageRowBytes(byte[] headKey, byte[] content) {
        return (long) RECORD_BYTES + headKey.length + Long.BYTES + 1 + content.length;
    }

    /** An upper bound of the bytes that a head takes in a batch. */
    static long headRowBytes(byte[] headKey) {
        return (long) RECORD_BYTES + headKey.length + HEAD_BYTES;
    }

    /** @throws IllegalArgumentException if the bytes are not a row of a known kind and version */
    static void decode(byte[] keyBytes, byte[] valueBytes, Reader reader) {
        try (var key = new DataInputStream(new ByteArrayInputStream(keyBytes));
                var value = new DataInputStream(new ByteArrayInputStream(valueBytes))) {
            byte kind = key.readByte();
            int version = value.readUnsignedByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("unknown share row version " + version);
            }
            switch (RowKind.of(kind)) {
                case SHARE_EPOCH -> reader.epoch(value.readLong());
                case SHARE_GROUP ->
                    reader.group(
                            readGroup(key),
                            value.readInt(),
                            readSettings(value),
                            value.available() > 0 ? readNames(value) : List.of());
                case SHARE_MEMBER -> reader.member(readGroup(key), readMember(key.readUTF(), value));
                case SHARE_HEAD ->
                    reader.head(
                            readGroup(key),
                            RowFields.readPartition(key),
                            readHead(value),
                            value.readInt(),
                            value.readInt());
                case SHARE_PAGE ->
                    reader.page(readGroup(key), RowFields.readPartition(key), key.readLong(), value.readAllBytes());
                default -> throw new IllegalArgumentException("unknown share row kind " + kind);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a share row is truncated", e);
        }
    }

    /** Decodes the value of a {@link #group} row into a group without members and states. */
    static ShareGroup decodeGroup(GroupId id, byte[] valueBytes) {
        try (var value = new DataInputStream(new ByteArrayInputStream(valueBytes, 1, valueBytes.length - 1))) {
            int epoch = value.readInt();
            var group = new ShareGroup(id, readSettings(value));
            group.epoch = epoch;
            group.followedTopics.addAll(value.available() > 0 ? readNames(value) : List.of());
            return group;
        } catch (IOException e) {
            throw new IllegalArgumentException("a share row is truncated", e);
        }
    }

    private static GroupId readGroup(DataInputStream in) throws IOException {
        return new GroupId(in.readUTF());
    }

    private static Map<String, String> readSettings(DataInputStream in) throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            settings.put(in.readUTF(), in.readUTF());
        }
        return settings;
    }

    private static List<String> readNames(DataInputStream in) throws IOException {
        List<String> names = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
        return names;
    }

    private static ShareMember readMember(String id, DataInputStream in) throws IOException {
        int epoch = in.readInt();
        int previousEpoch = in.readInt();
        String clientId = in.readUTF();
        String host = in.readUTF();
        String rack = in.readUTF();
        List<String> topics = readNames(in);
        Map<TopicId, Integer> assignment = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            assignment.put(RowFields.readTopic(in), in.readInt());
        }
        return new ShareMember(
                new Member(id, epoch, clientId, host, rack, List.copyOf(topics)), previousEpoch, assignment);
    }

    private static StateHead readHead(DataInputStream in) throws IOException {
        return new StateHead(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong());
    }
}

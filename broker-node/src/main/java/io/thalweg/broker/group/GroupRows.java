package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.RowFields;
import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.metadata.model.PartitionId;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's table as bytes. Key: kind (1 member, 2 offset, 7 consumer type, 19 idle time), group, then member
 * id, (topic id, partition) or nothing. Value: a version byte, then the fields in order. Strings are length-prefixed
 * modified UTF-8, numbers big-endian. docs/design/coordinator.md has the layout; a stored version is read for ever.
 */
final class GroupRows {
    private static final int VERSION = 1;

    /** A member whose fields follow its roles. */
    private static final int VERSION_WITH_ROLES = 2;

    private GroupRows() {}

    /** Receives a decoded row. */
    interface Reader {
        void member(GroupId group, GroupMember member);

        void offset(GroupId group, PartitionId partition, CommittedOffset offset, int nextUid);

        void consumerType(GroupId group);

        void idle(GroupId group, IdleTime idle);
    }

    static byte[] memberKey(GroupId group, MemberId member) {
        return RowFields.bytes(RowKind.MEMBER.code, out -> {
            out.writeUTF(group.value());
            out.writeUTF(member.value());
        });
    }

    /** Null unless the row removes a member. */
    static @Nullable RemovedMember removedMember(Row row) {
        byte[] key = row.key();
        if (row.value() != null || key[0] != RowKind.MEMBER.code) {
            return null;
        }
        try (var in = new DataInputStream(new ByteArrayInputStream(key, 1, key.length - 1))) {
            return new RemovedMember(new GroupId(in.readUTF()), new MemberId(in.readUTF()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] offsetKey(GroupId group, PartitionId partition) {
        return RowFields.bytes(RowKind.OFFSET.code, out -> {
            out.writeUTF(group.value());
            RowFields.writePartition(out, partition);
        });
    }

    /** The row that gives a group the consumer type, or its removal. */
    static Row consumerType(GroupId group, boolean present) {
        byte[] key = RowFields.bytes(RowKind.CONSUMER_TYPE.code, out -> out.writeUTF(group.value()));
        return new Row(key, present ? new byte[] {VERSION} : null);
    }

    /** The row of a group's idle time, or its removal. */
    static Row idle(GroupId group, @Nullable IdleTime idle) {
        byte[] key = RowFields.bytes(RowKind.GROUP_IDLE.code, out -> out.writeUTF(group.value()));
        if (idle == null) {
            return new Row(key, null);
        }
        return new Row(key, RowFields.bytes(VERSION, out -> {
            out.writeLong(idle.storedMillis());
            out.writeLong(idle.recoveryEpoch());
        }));
    }

    /** @param nextUid as {@link TopicExpansion#nextUid} */
    static byte[] encode(CommittedOffset offset, int nextUid) {
        return RowFields.bytes(VERSION, out -> {
            out.writeLong(offset.offset());
            out.writeLong(offset.leaderEpoch());
            out.writeUTF(offset.metadata());
            out.writeBoolean(offset.fromKafka());
            out.writeInt(nextUid);
        });
    }

    static byte[] encode(GroupMember member) {
        Set<String> roles = member.origin().roles();
        return RowFields.bytes(roles.isEmpty() ? VERSION : VERSION_WITH_ROLES, out -> {
            if (!roles.isEmpty()) {
                writeNames(out, new TreeSet<>(roles));
            }
            out.writeUTF(member.staticId());
            out.writeUTF(member.origin().clientId());
            out.writeUTF(member.origin().host());
            out.writeInt(member.origin().sessionTimeoutMillis());
            writeSubscription(out, member.subscription());
            out.writeLong(member.epoch());
            out.writeInt(member.assigned().size());
            for (Map.Entry<PartitionId, Long> entry : member.assigned().entrySet()) {
                RowFields.writePartition(out, entry.getKey());
                out.writeLong(entry.getValue());
            }
            out.writeInt(member.revoking().size());
            for (PartitionId partition : member.revoking()) {
                RowFields.writePartition(out, partition);
            }
            // Last and optional, under the same version: brokers that do not know them stop reading before.
            HeartbeatTerms terms = member.origin().heartbeats();
            if (!member.origin().user().isEmpty() || terms != null) {
                out.writeUTF(member.origin().user());
            }
            if (terms != null) {
                out.writeInt(terms.rebalanceTimeoutMillis());
                out.writeUTF(terms.rack());
                out.writeBoolean(terms.away());
                for (PartitionId partition : member.revoking()) {
                    EpochRange had =
                            Objects.requireNonNull(member.revokedEpochs().get(partition));
                    out.writeLong(had.first());
                    out.writeLong(had.last());
                }
            }
        });
    }

    /** @throws IllegalArgumentException if the bytes are not a row of a known kind and version */
    static void decode(byte[] key, byte[] value, Reader reader) {
        try (var keyIn = new DataInputStream(new ByteArrayInputStream(key));
                var valueIn = new DataInputStream(new ByteArrayInputStream(value))) {
            int kind = keyIn.readUnsignedByte();
            GroupId group = new GroupId(keyIn.readUTF());
            int version = valueIn.readUnsignedByte();
            boolean hasRoles = version == VERSION_WITH_ROLES && kind == RowKind.MEMBER.code;
            if (version != VERSION && !hasRoles) {
                throw new IllegalArgumentException("unknown group row version " + version);
            }
            switch (RowKind.of(kind)) {
                case MEMBER -> reader.member(group, readMember(new MemberId(keyIn.readUTF()), hasRoles, valueIn));
                case OFFSET ->
                    reader.offset(
                            group,
                            RowFields.readPartition(keyIn),
                            readOffset(valueIn),
                            valueIn.available() > 0 ? valueIn.readInt() : 0);
                case CONSUMER_TYPE -> reader.consumerType(group);
                case GROUP_IDLE -> reader.idle(group, IdleTime.restored(valueIn.readLong(), valueIn.readLong()));
                default -> throw new IllegalArgumentException("unknown group row kind " + kind);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a group row is truncated", e);
        }
    }

    static CommittedOffset readOffset(DataInputStream in) throws IOException {
        return new CommittedOffset(in.readLong(), in.readLong(), in.readUTF(), in.available() > 0 && in.readBoolean());
    }

    private static GroupMember readMember(MemberId id, boolean hasRoles, DataInputStream in) throws IOException {
        Set<String> roles = hasRoles ? readNames(in) : Set.of();
        String staticId = in.readUTF();
        String clientId = in.readUTF();
        String host = in.readUTF();
        int sessionTimeoutMillis = in.readInt();
        TopicSubscription subscription = readSubscription(in);
        long epoch = in.readLong();
        SortedMap<PartitionId, Long> assigned = GroupMember.sorted(Map.of());
        for (int left = in.readInt(); left > 0; left--) {
            assigned.put(RowFields.readPartition(in), in.readLong());
        }
        Set<PartitionId> revoking = new LinkedHashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            revoking.add(RowFields.readPartition(in));
        }
        String user = in.available() > 0 ? in.readUTF() : "";
        HeartbeatTerms terms =
                in.available() > 0 ? new HeartbeatTerms(in.readInt(), in.readUTF(), in.readBoolean()) : null;
        MemberOrigin origin = new MemberOrigin(clientId, host, sessionTimeoutMillis, user, roles, terms);
        Map<PartitionId, EpochRange> revokedEpochs = new HashMap<>();
        if (terms != null) {
            for (PartitionId partition : revoking) {
                revokedEpochs.put(partition, new EpochRange(in.readLong(), in.readLong()));
            }
        }
        return new GroupMember(id, staticId, origin, subscription, epoch, assigned, revoking, revokedEpochs);
    }

    private static void writeSubscription(DataOutputStream out, TopicSubscription subscription) throws IOException {
        out.writeByte(subscription.assignor().number());
        out.writeUTF(subscription.pattern());
        writeNames(out, subscription.topics());
    }

    private static void writeNames(DataOutputStream out, SortedSet<String> names) throws IOException {
        out.writeInt(names.size());
        for (String name : names) {
            out.writeUTF(name);
        }
    }

    private static TopicSubscription readSubscription(DataInputStream in) throws IOException {
        GroupAssignor assignor = GroupAssignor.ofNumber(in.readUnsignedByte());
        String pattern = in.readUTF();
        return new TopicSubscription(readNames(in), pattern, assignor);
    }

    private static SortedSet<String> readNames(DataInputStream in) throws IOException {
        SortedSet<String> names = new TreeSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
        return names;
    }
}

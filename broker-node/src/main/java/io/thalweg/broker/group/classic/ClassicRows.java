package io.thalweg.broker.group.classic;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.RowFields;
import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.OpaqueBytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Classic groups in the coordinator's table, written like the other rows there. docs/design/coordinator.md has the
 * layout; a stored version is read for ever.
 */
final class ClassicRows {
    private static final int VERSION = 1;
    /** By their stored numbers. */
    private static final List<ClassicState> STATES = List.of(
            ClassicState.EMPTY,
            ClassicState.PREPARING_REBALANCE,
            ClassicState.COMPLETING_REBALANCE,
            ClassicState.STABLE);

    private ClassicRows() {}

    /**
     * The row of a group itself. {@code protocol} and {@code leader} are empty while it has none.
     *
     * @param nextUid as {@code GroupShard.nextUid}; 0 in the rows of earlier releases
     */
    record Head(ClassicState state, int generation, String protocolType, String protocol, String leader, int nextUid) {}

    /** Receives a decoded row. */
    interface Reader {
        void group(GroupId group, Head head);

        void member(GroupId group, String member, MemberProfile profile);

        void assignment(GroupId group, String member, OpaqueBytes assignment);
    }

    static boolean isClassic(byte[] key) {
        return key.length > 0 && key[0] >= RowKind.CLASSIC_GROUP.code && key[0] <= RowKind.CLASSIC_FLOOR.code;
    }

    /** @param head null removes the row */
    static Row group(GroupId group, @Nullable Head head) {
        byte[] key = RowFields.bytes(RowKind.CLASSIC_GROUP.code, out -> out.writeUTF(group.value()));
        if (head == null) {
            return new Row(key, null);
        }
        return new Row(key, RowFields.bytes(VERSION, out -> {
            out.writeByte(STATES.indexOf(head.state()));
            out.writeInt(head.generation());
            out.writeUTF(head.protocolType());
            out.writeUTF(head.protocol());
            out.writeUTF(head.leader());
            if (head.nextUid() > 0) {
                out.writeInt(head.nextUid());
            }
        }));
    }

    /** @param profile null removes the row */
    static Row member(GroupId group, String member, @Nullable MemberProfile profile) {
        byte[] key = key(RowKind.CLASSIC_MEMBER.code, group, member);
        if (profile == null) {
            return new Row(key, null);
        }
        return new Row(key, RowFields.bytes(VERSION, out -> {
            out.writeUTF(profile.instanceId());
            out.writeUTF(profile.clientId());
            out.writeUTF(profile.host());
            out.writeInt(profile.sessionTimeoutMillis());
            out.writeInt(profile.rebalanceTimeoutMillis());
            out.writeInt(profile.protocols().size());
            for (MemberProfile.Protocol protocol : profile.protocols()) {
                out.writeUTF(protocol.name());
                write(out, protocol.metadata());
            }
        }));
    }

    /** An empty assignment has no row. */
    static Row assignment(GroupId group, String member, OpaqueBytes assignment) {
        return new Row(
                key(RowKind.CLASSIC_ASSIGNMENT.code, group, member),
                assignment.size() == 0 ? null : RowFields.bytes(VERSION, out -> write(out, assignment)));
    }

    /** @throws IllegalArgumentException if the bytes are not a row of a known kind and version */
    static void decode(byte[] key, byte[] value, Reader reader) {
        try (var keyIn = new DataInputStream(new ByteArrayInputStream(key));
                var in = new DataInputStream(new ByteArrayInputStream(value))) {
            int kind = keyIn.readUnsignedByte();
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("unknown classic group row version " + version);
            }
            switch (RowKind.of(kind)) {
                case CLASSIC_GROUP -> reader.group(readGroup(keyIn), readHead(in));
                case CLASSIC_MEMBER -> reader.member(readGroup(keyIn), readMember(keyIn), readProfile(in));
                case CLASSIC_ASSIGNMENT -> reader.assignment(readGroup(keyIn), readMember(keyIn), readBytes(in));
                // Releases up to 0.3.0 started new groups above this generation.
                case CLASSIC_FLOOR -> in.readInt();
                default -> throw new IllegalArgumentException("unknown classic group row kind " + kind);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a classic group row is truncated", e);
        }
    }

    private static GroupId readGroup(DataInputStream in) throws IOException {
        return new GroupId(in.readUTF());
    }

    private static String readMember(DataInputStream in) throws IOException {
        return new MemberId(in.readUTF()).value();
    }

    private static Head readHead(DataInputStream in) throws IOException {
        int state = in.readUnsignedByte();
        if (state >= STATES.size()) {
            throw new IllegalArgumentException("unknown classic group state " + state);
        }
        return new Head(
                STATES.get(state),
                in.readInt(),
                in.readUTF(),
                in.readUTF(),
                in.readUTF(),
                in.available() > 0 ? in.readInt() : 0);
    }

    private static MemberProfile readProfile(DataInputStream in) throws IOException {
        return new MemberProfile(
                in.readUTF(), in.readUTF(), in.readUTF(), in.readInt(), in.readInt(), readProtocols(in));
    }

    private static List<MemberProfile.Protocol> readProtocols(DataInputStream in) throws IOException {
        List<MemberProfile.Protocol> protocols = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            protocols.add(new MemberProfile.Protocol(in.readUTF(), readBytes(in)));
        }
        return protocols;
    }

    private static OpaqueBytes readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new EOFException(length + " bytes are announced");
        }
        return OpaqueBytes.wrap(in.readNBytes(length));
    }

    private static void write(DataOutputStream out, OpaqueBytes bytes) throws IOException {
        out.writeInt(bytes.size());
        out.write(bytes.toArray());
    }

    private static byte[] key(int kind, GroupId group, String member) {
        return RowFields.bytes(kind, out -> {
            out.writeUTF(group.value());
            out.writeUTF(member);
        });
    }
}

package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.RowFields;
import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.group.PendingOffsets.Owner;
import io.thalweg.broker.group.PendingOffsets.PendingOffset;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;

/** The rows of {@link PendingOffsets}, encoded like {@link GroupRows}. docs/design/coordinator.md has the layout. */
final class PendingOffsetRows {
    private static final int VERSION = 1;

    private PendingOffsetRows() {}

    static boolean owns(byte[] key) {
        return key.length > 0 && (key[0] == RowKind.PENDING_OFFSET.code || key[0] == RowKind.ENDED_TRANSACTION.code);
    }

    static Row of(PendingOffset entry) {
        return new Row(key(entry), RowFields.bytes(VERSION, out -> {
            out.writeLong(entry.sequence());
            out.writeLong(entry.offset().offset());
            out.writeLong(entry.offset().leaderEpoch());
            out.writeUTF(entry.offset().metadata());
            out.writeBoolean(entry.offset().fromKafka());
        }));
    }

    static Row removal(PendingOffset entry) {
        return new Row(key(entry), null);
    }

    static Row ended(long producerId, long number) {
        return new Row(endedKey(producerId), RowFields.bytes(VERSION, out -> out.writeLong(number)));
    }

    static Row endedRemoval(long producerId) {
        return new Row(endedKey(producerId), null);
    }

    /** @throws IllegalArgumentException if the row is malformed */
    static void restore(byte[] key, byte[] value, PendingOffsets into) {
        try (var keyIn = new DataInputStream(new ByteArrayInputStream(key));
                var in = new DataInputStream(new ByteArrayInputStream(value))) {
            int kind = keyIn.readUnsignedByte();
            long producerId = keyIn.readLong();
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("unknown pending offset row version " + version);
            }
            if (kind == RowKind.ENDED_TRANSACTION.code) {
                into.restoreEnded(producerId, in.readLong());
            } else {
                into.put(new PendingOffset(
                        new Owner(producerId, keyIn.readLong()),
                        new GroupId(keyIn.readUTF()),
                        RowFields.readPartition(keyIn),
                        in.readLong(),
                        GroupRows.readOffset(in)));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a pending offset row is truncated", e);
        }
    }

    private static byte[] key(PendingOffset entry) {
        return RowFields.bytes(RowKind.PENDING_OFFSET.code, out -> {
            out.writeLong(entry.owner().producerId());
            out.writeLong(entry.owner().number());
            out.writeUTF(entry.group().value());
            RowFields.writePartition(out, entry.partition());
        });
    }

    private static byte[] endedKey(long producerId) {
        return RowFields.bytes(RowKind.ENDED_TRANSACTION.code, out -> out.writeLong(producerId));
    }
}

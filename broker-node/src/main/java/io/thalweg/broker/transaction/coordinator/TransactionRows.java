package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.RowFields;
import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.metadata.model.PartitionId;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The rows of ids, transactions and participants, encoded like the rows of groups. docs/design/coordinator.md has the
 * layout. The kinds sort so that a row comes after the row that it refers to.
 */
final class TransactionRows {
    private static final byte VERSION = 1;

    /** By their stored numbers. */
    private static final List<TransactionState> STATES = List.of(
            TransactionState.EMPTY,
            TransactionState.OPEN,
            TransactionState.COMMITTING,
            TransactionState.ABORTING,
            TransactionState.COMMITTED,
            TransactionState.ABORTED);

    private TransactionRows() {}

    static boolean owns(byte[] key) {
        return key.length > 0 && key[0] >= RowKind.TRANSACTIONAL_ID.code && key[0] <= RowKind.PARTICIPANT.code;
    }

    static Row of(IdState state) {
        return new Row(key(state.id), RowFields.bytes(VERSION, out -> {
            write(out, state.current);
            out.writeInt(state.timeoutMillis);
            out.writeUTF(state.user);
            out.writeByte(STATES.indexOf(state.outcome));
            out.writeBoolean(state.abortedByCoordinator);
            out.writeBoolean(state.disowned);
            out.writeByte(state.uses);
            out.writeLong(state.lastUsedMillis);
            out.writeLong(state.recoveryEpoch);
            TransactionRef replaced = state.replaced;
            out.writeBoolean(replaced != null);
            if (replaced != null) {
                write(out, replaced);
            }
            IdState.End end = state.lastEnd;
            out.writeBoolean(end != null);
            if (end != null) {
                write(out, end.transaction());
                out.writeBoolean(end.committed());
                write(out, end.next());
            }
        }));
    }

    static Row removal(IdState state) {
        return new Row(key(state.id), null);
    }

    static Row of(Transaction transaction) {
        return new Row(key(transaction), RowFields.bytes(VERSION, out -> {
            out.writeUTF(transaction.owner.id.value());
            out.writeInt(transaction.ref.producerEpoch());
            out.writeLong(transaction.startTimeMillis);
            out.writeByte(STATES.indexOf(transaction.state));
            out.writeBoolean(transaction.versionOne);
        }));
    }

    static Row removal(Transaction transaction) {
        return new Row(key(transaction), null);
    }

    static Row of(Transaction transaction, PartitionId participant) {
        return new Row(key(transaction, participant), new byte[] {VERSION});
    }

    static Row removal(Transaction transaction, PartitionId participant) {
        return new Row(key(transaction, participant), null);
    }

    /**
     * Returns false, and restores nothing, if the row refers to a row that was not restored.
     *
     * @throws IllegalArgumentException if the row is malformed
     */
    static boolean restore(byte[] key, byte[] value, IdTable ids, TransactionTable transactions) {
        try (var keyIn = new DataInputStream(new ByteArrayInputStream(key));
                var in = new DataInputStream(new ByteArrayInputStream(value))) {
            byte kind = keyIn.readByte();
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("unknown transaction row version " + version);
            }
            return switch (RowKind.of(kind)) {
                case TRANSACTIONAL_ID -> {
                    ids.restore(readId(new TransactionalId(keyIn.readUTF()), in));
                    yield true;
                }
                case TRANSACTION -> restoreTransaction(readKey(keyIn), in, ids, transactions);
                case PARTICIPANT -> restoreParticipant(keyIn, transactions);
                default -> throw new IllegalArgumentException("unknown transaction row kind " + kind);
            };
        } catch (IOException e) {
            throw new IllegalArgumentException("a transaction row is truncated", e);
        }
    }

    private static IdState readId(TransactionalId id, DataInputStream in) throws IOException {
        var state = new IdState(id, readRef(in));
        state.timeoutMillis = in.readInt();
        state.user = in.readUTF();
        state.outcome = readState(in);
        state.abortedByCoordinator = in.readBoolean();
        state.disowned = in.readBoolean();
        state.uses = in.readUnsignedByte();
        state.lastUsedMillis = in.readLong();
        state.recoveryEpoch = in.readLong();
        state.replaced = in.readBoolean() ? readRef(in) : null;
        state.lastEnd = in.readBoolean() ? new IdState.End(readRef(in), in.readBoolean(), readRef(in)) : null;
        return state;
    }

    private static boolean restoreTransaction(
            Transaction.Key key, DataInputStream in, IdTable ids, TransactionTable transactions) throws IOException {
        IdState owner = ids.get(new TransactionalId(in.readUTF()));
        if (owner == null) {
            return false;
        }
        var transaction =
                new Transaction(owner, new TransactionRef(key.producerId(), in.readInt(), key.number()), in.readLong());
        transaction.state = readState(in);
        transaction.versionOne = in.readBoolean();
        transactions.add(transaction);
        return true;
    }

    private static boolean restoreParticipant(DataInputStream key, TransactionTable transactions) throws IOException {
        Transaction transaction = transactions.get(readKey(key));
        if (transaction == null) {
            return false;
        }
        transactions.add(transaction, RowFields.readPartition(key));
        return true;
    }

    private static TransactionState readState(DataInputStream in) throws IOException {
        int number = in.readUnsignedByte();
        if (number >= STATES.size()) {
            throw new IllegalArgumentException("unknown transaction state " + number);
        }
        return STATES.get(number);
    }

    private static Transaction.Key readKey(DataInputStream in) throws IOException {
        return new Transaction.Key(in.readLong(), in.readLong());
    }

    private static TransactionRef readRef(DataInputStream in) throws IOException {
        return new TransactionRef(in.readLong(), in.readInt(), in.readLong());
    }

    private static void write(DataOutputStream out, TransactionRef ref) throws IOException {
        out.writeLong(ref.producerId());
        out.writeInt(ref.producerEpoch());
        out.writeLong(ref.number());
    }

    private static byte[] key(TransactionalId id) {
        return RowFields.bytes(RowKind.TRANSACTIONAL_ID.code, out -> out.writeUTF(id.value()));
    }

    private static byte[] key(Transaction transaction) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(RowKind.TRANSACTION.code)
                .putLong(transaction.ref.producerId())
                .putLong(transaction.ref.number())
                .array();
    }

    private static byte[] key(Transaction transaction, PartitionId participant) {
        return RowFields.bytes(RowKind.PARTICIPANT.code, out -> {
            out.writeLong(transaction.ref.producerId());
            out.writeLong(transaction.ref.number());
            RowFields.writePartition(out, participant);
        });
    }
}

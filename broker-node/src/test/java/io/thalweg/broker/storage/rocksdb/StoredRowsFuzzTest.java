package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogFlags;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.LogId;
import io.thalweg.fuzzing.Allocation;
import io.thalweg.fuzzing.FuzzRules;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Any bytes as the store's rows. The first byte of an input chooses what is read; a row's key follows, then its value.
 */
final class StoredRowsFuzzTest implements FuzzRules {

    private static final long MOST_ALLOCATED = 64 << 10;
    private static final long PER_BYTE = 64;
    private static final LogId LOG = new LogId(77);
    private static final int KINDS = 5;

    @Override
    public List<byte[]> seeds() {
        LogHead.Boundary base = new LogHead.Boundary(10, -5, 0);
        LogHead head = new LogHead(
                new BatchSeed(1, 2, 3),
                new LogState(10, 20, 20),
                base,
                base,
                0,
                List.of(new EpochOffset(4, 10, 5)),
                new LogFlags(true, false));
        IndexEntry entry = new IndexEntry(10, 13, 999, 250, 1_790_000_000_000L, 7, false, new IndexEntry.Sums(-8, 250));
        return List.of(
                input(0, StateRows.countersKey(), new StateRows.Counters(5, 6).value()),
                input(1, StateRows.logKey(LOG), StateRows.logValue(head)),
                input(2, StateRows.epochKey(LOG, 4), StateRows.epochValue(new EpochOffset(4, 10, 5))),
                input(3, IndexEntry.key(LOG, 10), valueOf(entry)),
                input(
                        4,
                        IndexEntry.key(LOG, 10),
                        IndexRow.ofRun(List.of(entry.at(DataTable.FIRST_RUN_POSITION), entry))));
    }

    private static byte[] valueOf(IndexEntry entry) {
        ByteBuffer value = ByteBuffer.allocate(IndexEntry.VALUE_BYTES);
        entry.writeValue(value);
        return value.array();
    }

    private static byte[] input(int kind, byte[] key, byte[] value) {
        return ByteBuffer.allocate(2 + key.length + value.length)
                .put((byte) kind)
                .put((byte) key.length)
                .put(key)
                .put(value)
                .array();
    }

    @Override
    public void feed(byte[] input) throws Exception {
        if (input.length < 2) {
            return;
        }
        int split = 2 + Math.min(input[1] & 0xff, input.length - 2);
        byte[] key = Arrays.copyOfRange(input, 2, split);
        byte[] value = Arrays.copyOfRange(input, split, input.length);
        try {
            Allocation.within(MOST_ALLOCATED + PER_BYTE * input.length, () -> {
                read((input[0] & 0xff) % KINDS, key, value);
                return true;
            });
        } catch (StorageFault e) {
            assertThat(e).hasMessageContaining("row");
        }
    }

    private static void read(int kind, byte[] key, byte[] value) {
        switch (kind) {
            case 0 -> assertThat(StateRows.Counters.decode(value).value()).isEqualTo(value);
            case 1 -> readLog(value);
            case 2 -> {
                EpochOffset entry = StateRows.epoch(key, value);
                assertThat(StateRows.epochValue(entry)).isEqualTo(value);
            }
            case 4 -> assertThat(IndexRow.decode(key, value)).isNotEmpty();
            default -> {
                IndexEntry entry = IndexEntry.decode(key, value);
                assertThat(valueOf(entry)).isEqualTo(value);
                assertThat(IndexEntry.key(IndexEntry.logOf(key), entry.baseOffset()))
                        .isEqualTo(key);
            }
        }
    }

    private static void readLog(byte[] value) {
        StateRows.LogRow row = StateRows.LogRow.decode(value);
        LogHead head = new LogHead(row.seed(), row.state(), row.base(), row.base(), 0, List.of(), row.flags());
        assertThat(StateRows.LogRow.decode(StateRows.logValue(head))).isEqualTo(row);
    }
}

package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Rows that are packed in the journal, and that reach RocksDB only with later writes. */
final class PendingRowsTest {
    private static final LogId LOG = new LogId(1);
    private static final byte TABLE = 16;

    private final Random random = new Random(1);
    private final Map<Byte, String> model = new TreeMap<>();

    @TempDir
    Path directory;

    @Test
    void shouldRecoverAPrefixWithEverySyncedWrite() throws IOException, RocksDBException {
        try (OpenStore opened = OpenStore.in(directory.resolve("store"), OpenStore.SMALL)) {
            RocksDB withoutPending = opened.database().rocks();
            opened.store().write(new LogChanges().create(LOG, TestLog.SEED));
            Map<Long, Map<Byte, String>> history = new HashMap<>();
            for (int crash = 0; crash < 6; crash++) {
                write(opened, history);
                long synced = opened.store().sync();
                write(opened, history);
                if (crash % 3 == 1) {
                    try (FlushOptions options = new FlushOptions()) {
                        withoutPending.flush(options, opened.database().state());
                    }
                    write(opened, history);
                }
                boolean powerLoss = crash % 2 == 1;
                CrashImage image = CrashImage.of(opened.directory(), directory.resolve("crash" + crash));
                if (powerLoss) {
                    image.cutJournal(opened.database().durableFrame(), random);
                }

                try (OpenStore recovered = OpenStore.in(image.directory(), OpenStore.SMALL)) {
                    long sequence = recovered.store().writtenSequence();
                    assertThat(recovered.store().journalDamage()).isEmpty();
                    assertThat(sequence)
                            .isGreaterThanOrEqualTo(
                                    powerLoss ? synced : opened.store().writtenSequence());
                    assertThat(rows(recovered)).isEqualTo(history.get(sequence));
                }
            }
        }
    }

    @Test
    void shouldShowEveryEarlierWriteToARead() {
        try (OpenStore opened = OpenStore.in(directory, OpenStore.SMALL)) {
            opened.store().write(new LogChanges().create(LOG, TestLog.SEED));
            for (int round = 0; round < 100; round++) {
                write(opened, new HashMap<>());

                assertThat(rows(opened)).isEqualTo(model);
            }
        }
    }

    private void write(OpenStore opened, Map<Long, Map<Byte, String>> history) {
        for (int left = random.nextInt(1, 150); left > 0; left--) {
            byte[] key = {(byte) random.nextInt(8)};
            byte[] value = new byte[random.nextInt(300)];
            for (int index = 0; index < value.length; index += random.nextInt(4)) {
                value[index] = (byte) random.nextInt();
            }
            LogChanges changes = new LogChanges();
            int choice = random.nextInt(40);
            if (choice == 0) {
                changes.clearTable(LOG, TABLE);
                model.clear();
            } else if (choice < 5) {
                changes.remove(LOG, TABLE, key);
                model.remove(key[0]);
            } else {
                changes.put(LOG, TABLE, key, value);
                model.put(key[0], HexFormat.of().formatHex(value));
            }
            opened.store().write(changes);
            // The caller may reuse its array once the write has returned.
            Arrays.fill(value, (byte) 1);
            history.put(opened.store().writtenSequence(), Map.copyOf(model));
        }
    }

    private static Map<Byte, String> rows(OpenStore opened) {
        Map<Byte, String> rows = new TreeMap<>();
        opened.store().scan(LOG, TABLE, new byte[0], new byte[0], (key, value) -> {
            rows.put(key[0], HexFormat.of().formatHex(value));
            return true;
        });
        return rows;
    }
}

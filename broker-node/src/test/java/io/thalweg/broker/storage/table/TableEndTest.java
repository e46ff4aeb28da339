package io.thalweg.broker.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.SumOfParts;
import io.thalweg.broker.record.SummedEnd;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.SstFileWriter;

/** RocksDB itself reads what is made here. */
final class TableEndTest {
    private static final long FIRST = 1_000;
    private static final int MOST_BETWEEN = 100;

    @TempDir
    private Path folder;

    @BeforeAll
    static void load() {
        RocksDB.loadLibrary();
    }

    /** Less than a part of the index, a whole one, and more. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 127, 128, 129, 5_000})
    void shouldMakeATableWhateverLiesBetweenTheBlocks(int count) throws Exception {
        Path file = table(count, 3_000);

        assertReadable(file, count, 3_000);
    }

    @Test
    void shouldWriteALargeIndexInSeveralPieces() throws Exception {
        assertReadable(table(33_000, 200), 33_000, 200);
    }

    @Test
    void shouldGoOnWhenTheDatabaseIsOpenedAgain() throws Exception {
        Path file = table(300, 50_000);
        Path database = folder.resolve("database");
        try (Options options = new Options().setCreateIfMissing(true);
                IngestExternalFileOptions named = new IngestExternalFileOptions().setMoveFiles(true)) {
            try (RocksDB rocks = RocksDB.open(options, database.toString())) {
                rocks.put(key(FIRST - 1), new byte[] {1});
                rocks.ingestExternalFile(List.of(file.toString()), named);
                assertThat(file).doesNotExist();
            }
            try (RocksDB rocks = RocksDB.open(options, database.toString())) {
                for (long position = FIRST; position < FIRST + 300; position++) {
                    assertThat(rocks.get(key(position))).isEqualTo(value(position, 50_000));
                }
                rocks.compactRange();
                assertThat(rocks.get(key(FIRST - 1))).containsExactly(1);
                assertThat(rocks.get(key(FIRST + 299))).isEqualTo(value(FIRST + 299, 50_000));
                assertThat(rocks.get(key(FIRST + 300))).isNull();
            }
        }
    }

    /** A wrong bit is found, wherever it is, or it is none that counts. */
    @Test
    void shouldNeverGiveOtherValuesForAWrongBit() throws Exception {
        Path file = table(3, 200);
        byte[] whole = Files.readAllBytes(file);
        int found = 0;
        for (int at = 0; at < whole.length; at++) {
            byte[] wrong = whole.clone();
            wrong[at] ^= (byte) (1 << at % Byte.SIZE);
            Path damaged = folder.resolve("damaged-" + at);
            Files.write(damaged, wrong);
            try {
                assertReadable(damaged, 3, 200);
            } catch (RocksDBException e) {
                found++;
            }
            Files.delete(damaged);
        }
        assertThat(found).isGreaterThan(whole.length / 2);
    }

    /** Less than a part of the index, a whole one, and more. */
    @ParameterizedTest
    @ValueSource(ints = {1, 127, 128, 129, 9_000})
    void shouldTellWhereTheBlocksLie(int count) throws Exception {
        try (FileChannel file = FileChannel.open(table(count, 3_000))) {
            TableIndex index = new TableIndex(file);

            assertThat(index.blocksAround(FIRST - 1)).isNull();
            assertThat(index.blocksAround(FIRST + count)).isNull();
            for (long position = FIRST; position < FIRST + count; position++) {
                BatchBlocks blocks = Objects.requireNonNull(index.blocksAround(position));
                byte[] expected = value(position, 3_000);
                ByteBuffer found = ByteBuffer.allocate(expected.length);
                assertThat(blocks.read(file, position, found)).isEqualTo(expected.length);
                assertThat(found.array()).isEqualTo(expected);
            }
        }
    }

    @Test
    void shouldLeaveTablesOfOthersToTheDatabase() throws Exception {
        Path foreign = folder.resolve("foreign");
        try (Options options = new Options();
                EnvOptions environment = new EnvOptions();
                SstFileWriter writer = new SstFileWriter(environment, options)) {
            writer.open(foreign.toString());
            for (long position = FIRST; position < FIRST + 100; position++) {
                writer.put(key(position), value(position, 100));
            }
            writer.finish();
        }

        try (FileChannel file = FileChannel.open(foreign)) {
            assertThat(new TableIndex(file).blocksAround(FIRST)).isNull();
        }
    }

    /** What is read there checks itself; it only must not end in anything but an answer or an {@code IOException}. */
    @Test
    void shouldOutliveEveryWrongBitOfAnIndex() throws Exception {
        byte[] whole = Files.readAllBytes(table(3, 200));
        for (int at = 0; at < whole.length; at++) {
            byte[] wrong = whole.clone();
            wrong[at] ^= (byte) (1 << at % Byte.SIZE);
            Path damaged = folder.resolve("wrong-" + at);
            Files.write(damaged, wrong);
            try (FileChannel file = FileChannel.open(damaged)) {
                for (long position = FIRST; position < FIRST + 3; position++) {
                    BatchBlocks blocks = new TableIndex(file).blocksAround(position);
                    if (blocks != null) {
                        blocks.read(file, position, ByteBuffer.allocate(1_000));
                    }
                }
            } catch (EOFException e) {
                assertThat(e).hasMessageContaining("ends");
            }
            Files.delete(damaged);
        }
    }

    private static void assertReadable(Path file, int count, int mostBytes) throws RocksDBException {
        try (Options options = new Options();
                ReadOptions read = new ReadOptions();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
            try (SstFileReaderIterator rows = reader.newIterator(read)) {
                rows.seekToFirst();
                for (long position = FIRST; position < FIRST + count; position++) {
                    rows.status();
                    assertThat(rows.isValid()).isTrue();
                    assertThat(rows.key()).isEqualTo(key(position));
                    assertThat(rows.value()).isEqualTo(value(position, mostBytes));
                    rows.next();
                }
                assertThat(rows.isValid()).isFalse();
                rows.seek(key(FIRST + count / 2));
                assertThat(rows.key()).isEqualTo(key(FIRST + count / 2));
            }
        }
    }

    private Path table(int count, int mostBytes) throws Exception {
        Random random = new Random(count);
        ByteBuffer bytes = ByteBuffer.allocateDirect(count * (mostBytes + 2 * MOST_BETWEEN));
        BatchBlocks blocks = new BatchBlocks(FIRST);
        for (long position = FIRST; position < FIRST + count; position++) {
            byte[] between = new byte[random.nextInt(MOST_BETWEEN)];
            random.nextBytes(between);
            bytes.put(between);
            byte[] value = value(position, mostBytes);
            int place = bytes.position();
            BatchBlock.put(bytes, position, ByteBuffer.wrap(value), SummedEnd.NONE, new SumOfParts());
            assertThat(bytes.position() - place).isEqualTo((int) BatchBlock.bytes(value.length));
            blocks.add(place, value.length);
        }
        ByteBuffer end = TableEnd.of(blocks, bytes.position());
        byte[] whole = new byte[bytes.flip().remaining() + end.remaining()];
        int length = bytes.remaining();
        bytes.get(whole, 0, length);
        end.get(whole, length, end.remaining());
        Path file = Files.write(folder.resolve("table"), Arrays.copyOf(whole, length));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            assertThat(TableEnd.append(channel, blocks, length)).isEqualTo(whole.length);
        }
        assertThat(Arrays.mismatch(Files.readAllBytes(file), whole)).isNegative();
        return file;
    }

    private static byte[] key(long position) {
        return ByteBuffer.allocate(Long.BYTES).putLong(position).array();
    }

    private static byte[] value(long position, int mostBytes) {
        Random random = new Random(position);
        byte[] value = new byte[random.nextInt(mostBytes)];
        random.nextBytes(value);
        return value;
    }
}

package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.KeyStore;
import io.thalweg.broker.log.KeyStoreFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key store with tables so small that rows are in the open buffer, in a failed table, and in the database. */
final class KeyWriteBufferTest {
    private static final long TABLE_BYTES = 4 << 10;
    private static final long[] HASHES = {0, 1, -1, Long.MIN_VALUE, Long.MAX_VALUE, 7L << 40, -7L << 40};
    private static final int OFFSETS = 500;

    @TempDir
    Path temporary;

    private final Queue<Runnable> background = new ArrayDeque<>();

    /** A write, whose state is its index in the history; without rows, a drop. */
    private record Change(long generation, List<Long> rows) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldMatchAModelAndKeepAPrefixAtEachCrash(long seed) throws IOException {
        var random = new Random(seed);
        List<Change> history = new ArrayList<>();
        int durable = 0;
        try (var store = open(directory())) {
            long[] live = {store.newGeneration(), store.newGeneration(), store.newGeneration()};
            for (int step = 1; step <= 300; step++) {
                int which = random.nextInt(live.length);
                if (random.nextInt(40) == 0) {
                    store.drop(live[which]);
                    history.add(new Change(live[which], List.of()));
                    live[which] = store.newGeneration();
                } else {
                    write(store, live[which], history, random);
                }
                if (random.nextInt(60) == 0) {
                    store.checkpoint(random.nextBoolean());
                    durable = history.size();
                } else if (random.nextInt(8) == 0) {
                    runBackground();
                }
                assertMatches(store, history, random);
                if (step % 50 == 0) {
                    assertPrefixAfterCrash(history, durable, random);
                }
            }
        }
        try (var store = open(directory())) {
            assertMatches(store, history, random);
        }
    }

    @Test
    void shouldKeepAFailedTableAndRefuseWritesOnceMemoryIsExhausted() throws IOException {
        var random = new Random(3);
        List<Change> history = new ArrayList<>();
        try (var store = open(directory())) {
            Path obstacle = Files.createDirectories(table().resolve("obstacle"));

            assertThatThrownBy(() -> {
                        // Each write takes at least 16 bytes.
                        while (history.size() < 3 * TABLE_BYTES / 16) {
                            write(store, 1, history, random);
                            runBackground();
                        }
                    })
                    .isInstanceOfSatisfying(
                            KeyStoreFailure.class,
                            failure -> assertThat(failure.isDamaged()).isFalse());
            assertThatThrownBy(() -> store.checkpoint(false)).isInstanceOf(KeyStoreFailure.class);
            assertMatches(store, history, random);

            Files.delete(obstacle);
            store.checkpoint(false);
            assertPrefixAfterCrash(history, history.size(), random);
        }
    }

    @Test
    void shouldDeleteTheUnfinishedTableOfACrash() throws IOException {
        open(directory()).close();
        Files.writeString(table(), "hashes of erased keys");

        try (var _ = open(directory())) {
            assertThat(table()).doesNotExist();
        }
    }

    @Test
    void shouldFindEachRowWhileOtherThreadsMoveItToATable() throws Exception {
        try (var threads = Executors.newFixedThreadPool(4);
                var store = RocksKeyStore.open(directory(), false, threads, 8 * TABLE_BYTES)) {
            Callable<Long> indexer = () -> {
                long generation = store.newGeneration();
                return LongStream.range(0, 5_000)
                        .filter(offset -> {
                            store.write(generation, state(0), new long[] {-offset, offset});
                            long earlier = Math.max(0, offset - 50);
                            return store.find(generation, -earlier, offset, true) != earlier;
                        })
                        .count();
            };

            for (var missed : threads.invokeAll(List.of(indexer, indexer, indexer))) {
                assertThat(missed.get()).isZero();
            }
        }
    }

    private static void write(KeyStore store, long generation, List<Change> history, Random random) {
        long[] rows = new long[2 * random.nextInt(1, 30)];
        for (int at = 0; at < rows.length; at += 2) {
            rows[at] = HASHES[random.nextInt(HASHES.length)];
            rows[at + 1] = random.nextInt(OFFSETS);
        }
        store.write(generation, state(history.size()), rows);
        history.add(new Change(generation, LongStream.of(rows).boxed().toList()));
    }

    private void assertPrefixAfterCrash(List<Change> history, int durable, Random random) throws IOException {
        try (var recovered = open(crashImage())) {
            int length = history.size();
            while (length > durable && !statesOf(history.subList(0, length)).equals(statesOf(recovered))) {
                length--;
            }
            assertMatches(recovered, history.subList(0, length), random);
        }
    }

    private static void assertMatches(KeyStore store, List<Change> history, Random random) {
        Map<Long, Integer> states = statesOf(history);
        assertThat(statesOf(store)).isEqualTo(states);
        for (long generation : states.keySet()) {
            for (long hash : HASHES) {
                long from = random.nextInt(OFFSETS);
                long[] offsets = offsetsOf(history, generation, hash);
                assertThat(store.find(generation, hash, from, true))
                        .isEqualTo(LongStream.of(offsets)
                                .filter(offset -> offset <= from)
                                .max()
                                .orElse(-1));
                assertThat(store.find(generation, hash, from, false))
                        .isEqualTo(LongStream.of(offsets)
                                .filter(offset -> offset >= from)
                                .min()
                                .orElse(-1));
            }
        }
    }

    private static long[] offsetsOf(List<Change> history, long generation, long hash) {
        LongStream.Builder offsets = LongStream.builder();
        for (Change change : history) {
            for (int at = 0;
                    change.generation() == generation && at < change.rows().size();
                    at += 2) {
                if (change.rows().get(at) == hash) {
                    offsets.add(change.rows().get(at + 1));
                }
            }
        }
        return offsets.build().toArray();
    }

    private static Map<Long, Integer> statesOf(List<Change> history) {
        Map<Long, Integer> states = new HashMap<>();
        for (int index = 0; index < history.size(); index++) {
            Change change = history.get(index);
            if (change.rows().isEmpty()) {
                states.remove(change.generation());
            } else {
                states.put(change.generation(), index);
            }
        }
        return states;
    }

    private static Map<Long, Integer> statesOf(KeyStore store) {
        Map<Long, Integer> states = new HashMap<>();
        store.generations()
                .forEach((generation, state) ->
                        states.put(generation, ByteBuffer.wrap(state).getInt()));
        return states;
    }

    private static byte[] state(int index) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(index).array();
    }

    /** Copies the files again until no compaction has changed them meanwhile. */
    private Path crashImage() throws IOException {
        while (true) {
            Path image = Files.createTempDirectory(temporary, "crash");
            Map<Path, Long> before = fileSizes();
            try {
                for (Path file : before.keySet()) {
                    Files.copy(file, image.resolve(file.getFileName()));
                }
            } catch (NoSuchFileException compacted) {
                continue;
            }
            if (before.equals(fileSizes())) {
                return image;
            }
        }
    }

    private Map<Path, Long> fileSizes() throws IOException {
        Map<Path, Long> sizes = new HashMap<>();
        try (var files = Files.newDirectoryStream(directory())) {
            files.forEach(file -> sizes.put(file, file.toFile().length()));
        }
        return sizes;
    }

    private void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    private RocksKeyStore open(Path directory) {
        return RocksKeyStore.open(directory, true, background::add, TABLE_BYTES);
    }

    private Path directory() {
        return temporary.resolve("keys");
    }

    private Path table() {
        return directory().resolve(KeyWriteBuffer.TABLE_FILE);
    }
}

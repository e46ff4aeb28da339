package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.KeyStoreFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksKeyStoreTest {
    private static final byte[] STATE = {1};
    private static final long SECRET = 0x5ec2e75ec2e75ec2L;

    @TempDir
    Path temporary;

    private Path directory() {
        return temporary.resolve("keys");
    }

    @Test
    void shouldFindTheNearestRowOfAHashInMemoryAndInFiles() {
        try (var store = RocksKeyStore.open(directory(), false, Runnable::run)) {
            long generation = store.newGeneration();
            store.write(generation, STATE, new long[] {-1, 5, 6, 1, 7, 0, 7, 10, 8, 30});
            store.write(store.newGeneration(), STATE, new long[] {7, 15});
            store.checkpoint(false);
            store.write(generation, STATE, new long[] {7, 20});

            assertThat(LongStream.of(0, 9, 10, 19, 99).map(from -> store.find(generation, 7, from, true)))
                    .containsExactly(0L, 0L, 10L, 10L, 20L);
            assertThat(LongStream.of(0, 1, 11, 20, 21).map(from -> store.find(generation, 7, from, false)))
                    .containsExactly(0L, 10L, 20L, 20L, -1L);
            assertThat(store.find(generation, 8, 29, true)).isEqualTo(-1);
            assertThat(store.find(generation, -1, 0, false)).isEqualTo(5);
        }
    }

    @Test
    void shouldKeepAllWritesAtACloseAndAPrefixAtACrash() throws IOException {
        Path crashed = Files.createDirectory(temporary.resolve("crashed"));
        try (var store = RocksKeyStore.open(directory(), false, Runnable::run)) {
            store.write(store.newGeneration(), STATE, new long[] {7, 0});
            store.checkpoint(false);
            store.write(1, new byte[] {2}, new long[] {7, 1});
            for (Path file : files()) {
                Files.copy(file, crashed.resolve(file.getFileName()));
            }
        }

        try (var closed = RocksKeyStore.open(directory(), false, Runnable::run);
                var recovered = RocksKeyStore.open(crashed, false, Runnable::run)) {
            assertThat(closed.generations().get(1L)).containsExactly(2);
            assertThat(closed.find(1, 7, 9, true)).isEqualTo(1);
            assertThat(recovered.generations().get(1L)).isEqualTo(STATE);
            assertThat(recovered.find(1, 7, 9, true)).isZero();
            assertThat(recovered.newGeneration()).isEqualTo(2);
        }
    }

    @Test
    void shouldEraseADroppedGenerationFromEveryFileAlsoAfterARestart() throws IOException {
        try (var store = RocksKeyStore.open(directory(), true, Runnable::run)) {
            store.write(store.newGeneration(), STATE, new long[] {1, 0});
            store.write(store.newGeneration(), STATE, new long[] {SECRET, 0});
            store.checkpoint(false);
            store.drop(2);
            store.checkpoint(false);
        }

        try (var store = RocksKeyStore.open(directory(), true, Runnable::run)) {
            assertThat(filesWithSecret()).isNotEmpty();
            store.checkpoint(true);

            assertThat(filesWithSecret()).isEmpty();
            assertThat(store.generations()).containsOnlyKeys(1L);
            assertThat(store.find(1, 1, 0, true)).isZero();
        }
    }

    @Test
    void shouldReportDamageAndStartEmptyAfterItsDeletion() throws IOException {
        try (var store = RocksKeyStore.open(directory(), false, Runnable::run)) {
            store.write(store.newGeneration(), STATE, new long[] {7, 0});
        }
        for (Path file : files()) {
            if (file.toString().endsWith(".sst")) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }

        assertThatThrownBy(() -> RocksKeyStore.open(directory(), false, Runnable::run))
                .isInstanceOfSatisfying(
                        KeyStoreFailure.class,
                        failure -> assertThat(failure.isDamaged()).isTrue());
        RocksKeyStore.delete(directory());

        try (var store = RocksKeyStore.open(directory(), false, Runnable::run)) {
            assertThat(store.generations()).isEmpty();
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory())) {
            return files.toList();
        }
    }

    private List<Path> filesWithSecret() throws IOException {
        String secret =
                new String(ByteBuffer.allocate(Long.BYTES).putLong(SECRET).array(), StandardCharsets.ISO_8859_1);
        List<Path> found = new ArrayList<>();
        for (Path file : files()) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(secret)) {
                found.add(file);
            }
        }
        return found;
    }
}

package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.storage.rocksdb.LargeStoreLoad.Operation;
import io.thalweg.broker.storage.rocksdb.WorkMeter.Work;
import io.thalweg.harness.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.RocksDBException;

/** The same load costs the same in two stores whose sizes differ a hundredfold. Prints the counts. */
@Slow
class LargeStoreCostTest {
    private static final int SMALL_TABLES = 50;
    private static final int LARGE_TABLES = 100 * SMALL_TABLES;

    /** Less than one object for each table of the large store. */
    private static final long SLACK_BYTES = 4L * LARGE_TABLES;

    private static final long SLACK_COMPARISONS = LARGE_TABLES / 2;

    private static Map<Operation, Work> small = Map.of();
    private static Map<Operation, Work> large = Map.of();

    @BeforeAll
    static void runLoad(@TempDir Path directory) throws IOException, RocksDBException {
        small = LargeStoreLoad.run(directory.resolve("small"), SMALL_TABLES);
        large = LargeStoreLoad.run(directory.resolve("large"), LARGE_TABLES);
        for (Operation operation : Operation.values()) {
            System.out.printf("%-20s %s, then %s%n", operation, small.get(operation), large.get(operation));
        }
    }

    private static Work of(Map<Operation, Work> store, Operation operation) {
        return Objects.requireNonNull(store.get(operation));
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"RESTART", "FIRST_PASS"})
    void shouldAllocateNoMoreInALargeStore(Operation operation) {
        assertThat(of(large, operation).allocatedBytes())
                .as("bytes allocated for %s", operation)
                .isLessThan(of(small, operation).allocatedBytes() * 3 / 2 + SLACK_BYTES);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FIRST_PASS")
    void shouldCompareNoMoreKeysInALargeStore(Operation operation) {
        assertThat(of(large, operation).keyComparisons())
                .as("keys compared for %s", operation)
                .isLessThan(of(small, operation).keyComparisons() * 3 / 2 + SLACK_COMPARISONS);
    }

    @Test
    void shouldListTheTablesAtMostOnceInARestart() {
        long more = of(large, Operation.RESTART).allocatedBytes()
                - of(small, Operation.RESTART).allocatedBytes();

        assertThat(more / (LARGE_TABLES - SMALL_TABLES)).isLessThan(1_500);
    }
}

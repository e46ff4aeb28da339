package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.storage.rocksdb.LargeStore.Families;
import io.thalweg.broker.storage.rocksdb.LargeStoreLoad.Operation;
import io.thalweg.broker.storage.rocksdb.LargeStoreLoad.Result;
import io.thalweg.broker.storage.rocksdb.WorkMeter.Work;
import io.thalweg.harness.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.RocksDBException;

/**
 * The same load costs the same in stores whose sizes differ a hundredfold, whether the large one was written at feature
 * level 6 or before. Prints the counts.
 */
@Slow
class LargeStoreCostTest {
    private static final int SMALL_TABLES = 50;
    private static final int LARGE_TABLES = 100 * SMALL_TABLES;

    /** Less than one object for each table of the large store. */
    private static final long SLACK_BYTES = 4L * LARGE_TABLES;

    private static final Map<Families, Result> LARGE = new EnumMap<>(Families.class);
    private static Result small = new Result(Map.of(), 0);

    @BeforeAll
    static void runLoad(@TempDir Path directory) throws IOException, RocksDBException {
        small = LargeStoreLoad.run(directory.resolve("small"), SMALL_TABLES, Families.BOUNDED);
        for (Families families : Families.values()) {
            LARGE.put(families, LargeStoreLoad.run(directory.resolve(families.name()), LARGE_TABLES, families));
        }
        for (Operation operation : Operation.values()) {
            System.out.printf("%-20s small %s", operation, small.of(operation));
            LARGE.forEach((families, large) -> System.out.printf(", %s %s", families, large.of(operation)));
            System.out.println();
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"RESTART", "FIRST_PASS"})
    void shouldAllocateAboutTheSame(Operation operation) {
        long limit = small.of(operation).allocatedBytes() * 2 + SLACK_BYTES;

        assertThat(LARGE)
                .allSatisfy((families, large) -> assertThat(large.of(operation).allocatedBytes())
                        .as("bytes allocated for %s with %s families", operation, families)
                        .isLessThanOrEqualTo(limit));
    }

    /** A search compares a logarithmic number of keys. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"RESTART", "FIRST_PASS"})
    void shouldCompareAboutAsManyKeys(Operation operation) {
        long limit = small.of(operation).keyComparisons() * 3;

        assertThat(LARGE)
                .allSatisfy((families, large) -> assertThat(large.of(operation).keyComparisons())
                        .as("keys compared for %s with %s families", operation, families)
                        .isLessThanOrEqualTo(limit));
    }

    /** A restart lists the tables once and reads none of their rows. The first pass reads each extent list once. */
    @ParameterizedTest
    @CsvSource({"RESTART, 2000, 40", "FIRST_PASS, 12000, 400"})
    void shouldDoBoundedWorkForEachTableAfterAStart(Operation operation, long maxBytes, long maxComparisons) {
        Work base = small.of(operation);

        assertThat(LARGE).allSatisfy((families, large) -> {
            Work work = large.of(operation);
            assertThat((work.allocatedBytes() - base.allocatedBytes()) / LARGE_TABLES)
                    .isLessThan(maxBytes);
            assertThat((work.keyComparisons() - base.keyComparisons()) / LARGE_TABLES)
                    .isLessThan(maxComparisons);
        });
    }

    @Test
    void shouldIngestIntoAShortFileList() {
        assertThat(LARGE)
                .allSatisfy(
                        (families, large) -> assertThat(large.familyTables()).isBetween(1L, LARGE_TABLES / 4L));
    }
}

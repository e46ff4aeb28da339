package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.record.LogId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleted records leave the disk within the limit, however they were deleted and wherever they lay. */
class ErasureTest {
    private static final int LIMIT_PASSES = 10;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final int KEPT = 1;
    private static final int SECRET = 2;

    @TempDir
    Path directory;

    private VirtualBroker broker;

    enum Place {
        OPEN_JOURNAL,
        TABLE_OF_A_REPLAY,
        TABLE_OF_THE_JOURNAL,
        RUN
    }

    @BeforeEach
    void open() {
        broker = new VirtualBroker(directory, 1L << 40, Duration.ofSeconds(30 * LIMIT_PASSES), false);
        broker.create(KEPT, VirtualBroker.FOR_EVER);
        broker.create(SECRET, VirtualBroker.FOR_EVER);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    /** Writes two records of the secret log, and ends just after a sweep has begun. */
    private void write(Place place) throws IOException {
        broker.append(KEPT, 100_000);
        broker.append(SECRET, 10);
        broker.append(SECRET, 10);
        switch (place) {
            case OPEN_JOURNAL -> {}
            case TABLE_OF_A_REPLAY -> broker.restart();
            case TABLE_OF_THE_JOURNAL -> IntStream.range(0, 20).forEach(batch -> broker.append(KEPT, 100_000));
            case RUN -> {
                broker.create(3, 0);
                broker.append(3, 10);
            }
        }
        broker.pass();
        assertThat(broker.isOnDisk(SECRET, 0)).isTrue();
    }

    private void assertErased(long offset) throws IOException {
        broker.passes(LIMIT_PASSES);
        assertThat(broker.isOnDisk(SECRET, offset)).isFalse();
        assertThat(broker.usage().erasureOverdueMillis()).isZero();
    }

    @ParameterizedTest
    @EnumSource(Place.class)
    void shouldEraseADeletedLog(Place place) throws IOException {
        write(place);
        broker.delete(SECRET);

        assertErased(1);
        broker.assertComplete();
    }

    @ParameterizedTest
    @EnumSource(Place.class)
    void shouldEraseWhatTheLogStartHasPassed(Place place) throws IOException {
        write(place);
        broker.retain(SECRET, 1);

        assertErased(0);
        broker.assertComplete();
    }

    @ParameterizedTest
    @EnumSource(Place.class)
    void shouldEraseATruncatedEndAlsoAfterARestart(Place place) throws IOException {
        write(place);
        broker.opened().store().write(new LogChanges().truncate(new LogId(SECRET), 1));
        broker.restart();

        assertErased(1);
        assertThat(broker.opened()
                        .store()
                        .read(new LogId(SECRET), 0, 2, 1 << 20)
                        .nextOffset())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14})
    void shouldEraseAlthoughALogIsTruncatedDuringTheCopy(int step) throws IOException {
        IntStream.range(0, 3).forEach(batch -> broker.append(KEPT, 100));
        broker.append(SECRET, 10);
        broker.delete(SECRET);
        int[] steps = {0};
        broker.opened().store().reclaim(new ReclaimControl() {
            @Override
            public boolean betweenSteps(boolean mayPause) {
                if (++steps[0] == step) {
                    broker.opened().store().write(new LogChanges().truncate(new LogId(KEPT), 2));
                }
                return true;
            }
        });

        assertErased(0);
    }

    @Test
    void shouldKeepTheLimitOverFrequentRestarts() throws IOException {
        write(Place.RUN);
        broker.delete(SECRET);
        for (int pass = 0; pass < LIMIT_PASSES; pass++) {
            broker.restart();
            broker.pass();
        }

        assertThat(broker.isOnDisk(SECRET, 0)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEraseWithinThirtyDaysByDefault(boolean restarts) throws IOException, SettingsException {
        try (var byDefault = new VirtualBroker(directory.resolve("default"), 1L << 40, defaultLimit(), false)) {
            byDefault.create(KEPT, VirtualBroker.FOR_EVER);
            byDefault.pass();
            byDefault.create(SECRET, VirtualBroker.FOR_EVER);
            byDefault.append(SECRET, 10);
            IntStream.range(0, 20).forEach(batch -> byDefault.append(KEPT, 100_000));
            byDefault.delete(SECRET);

            for (int step = 0; step < 10; step++) {
                if (restarts) {
                    byDefault.restart();
                }
                byDefault.passAfter(3 * DAY_MILLIS);
                assertThat(byDefault.usage().erasureOverdueMillis()).isZero();
            }

            assertThat(byDefault.isOnDisk(SECRET, 0)).isFalse();
            byDefault.assertComplete();
        }
    }

    /** Each table also has a batch that dies within a day, as the coordinators' compaction causes. */
    @ParameterizedTest
    @CsvSource({"7, 0.01", "1000, 1"})
    void shouldRewriteOnlyLongLivedRecordsByDefaultAndThoseOnce(int retainedDays, double maxCopied)
            throws SettingsException {
        try (var byDefault = new VirtualBroker(directory.resolve("default"), 1L << 40, defaultLimit(), false)) {
            byDefault.create(KEPT, retainedDays * 1_000_000L);
            byDefault.create(SECRET, 0);

            for (int day = 0; day < 60; day++) {
                byDefault.append(SECRET, 10);
                IntStream.range(0, 10).forEach(batch -> byDefault.append(KEPT, 100_000));
                byDefault.passAfter(DAY_MILLIS);
            }

            assertThat(byDefault.copiedPerProduced()).isLessThan(maxCopied);
        }
    }

    private @Nullable Duration defaultLimit() throws SettingsException {
        return ServerSettings.of(TestCluster.unstarted(directory, 1).settings(1))
                .node()
                .eraseAfter();
    }

    @Test
    void shouldReportErasureThatAFullDiskHoldsUp() throws IOException {
        broker.close();
        broker = new VirtualBroker(directory.resolve("full"), 0, Duration.ofSeconds(30 * LIMIT_PASSES), false);
        broker.create(KEPT, VirtualBroker.FOR_EVER);
        broker.create(SECRET, 0);
        write(Place.OPEN_JOURNAL);

        broker.passes(LIMIT_PASSES + 2);

        assertThat(broker.usage().erasureOverdueMillis()).isEqualTo(60_000);
    }
}

package io.thalweg.broker.storage.rocksdb;

import io.thalweg.harness.Slow;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@link StoreModel}. */
class StoreModelTest {
    private static final int STEPS = 1_200;

    @TempDir
    Path directory;

    @Test
    void shouldMatchTheModel() {
        run(1);
    }

    @Slow
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("moreSeeds")
    void shouldMatchTheModelWithMoreSeeds(long seed) {
        run(seed);
    }

    static LongStream moreSeeds() {
        return LongStream.rangeClosed(2, 13);
    }

    private void run(long seed) {
        try (StoreModel model = new StoreModel(directory, seed)) {
            model.run(STEPS);
        }
    }
}

package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.ReclaimControl;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Space becomes free while the collector sorts the small batches of 32 logs, at one step per second. */
final class LongCopyTest {
    private static final int LOGS = 32;
    private static final int BULK = 100;
    private static final int KEPT = 101;

    @TempDir
    Path directory;

    @ParameterizedTest(name = "the tables have live batches too: {0}")
    @ValueSource(booleans = {false, true})
    void shouldFreeTablesThatAreWrittenAndExpireDuringTheCopy(boolean mixed) {
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 30, null, false)) {
            for (int log = 1; log <= KEPT; log++) {
                broker.create(log, VirtualBroker.FOR_EVER);
            }
            for (int batch = 0; batch < 1_000; batch++) {
                broker.append(1 + batch % LOGS, 2_000);
            }
            broker.pass();
            SlowPass pass = new SlowPass(broker, mixed);

            broker.opened().store().reclaim(pass);

            assertThat(pass.copiedWhenFreed)
                    .as("bytes copied before the space was free")
                    .isBetween(0L, 1_500_000L);
            broker.assertComplete();
            broker.restart();
            broker.passes(2);
            broker.assertComplete();
        }
    }

    private final class SlowPass implements ReclaimControl {
        private final VirtualBroker broker;
        private final boolean mixed;
        private long nowMillis;
        private boolean deleted;
        private long copiedWhenFreed = -1;

        SlowPass(VirtualBroker broker, boolean mixed) {
            this.broker = broker;
            this.mixed = mixed;
        }

        @Override
        public long nowMillis() {
            return nowMillis;
        }

        @Override
        public boolean betweenSteps(boolean mayPause) {
            nowMillis += 1_000;
            if (!deleted && Files.exists(directory.resolve("run.tmp"))) {
                for (int batch = 0; batch < 100; batch++) {
                    broker.append(BULK, 100_000);
                    broker.append(mixed ? KEPT : BULK, 100);
                }
                broker.delete(BULK);
                deleted = true;
            }
            if (copiedWhenFreed < 0 && broker.usage().reclaimedBytes() > 6L * OpenStore.MEBIBYTE) {
                copiedWhenFreed = broker.usage().copiedBytes();
            }
            return true;
        }
    }
}

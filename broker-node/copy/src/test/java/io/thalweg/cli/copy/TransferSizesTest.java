package io.thalweg.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.thalweg.client.api.copy.StoredBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TransferSizesTest {

    private static final StoredBatch KIB = new StoredBatch(0, 1, 1, 0, 0, false, -1, ByteBuffer.allocate(1_024));

    private long nanos;
    private final TransferSizes sizes = new TransferSizes(() -> nanos);
    private final TransferSizes.OfLog log = sizes.forLog();
    private final List<Integer> limitsKib = new ArrayList<>();

    private void transfer(TransferSizes.OfLog of, long millis, Runnable meanwhile) {
        of.run(maxBytes -> {
            limitsKib.add(maxBytes >> 10);
            nanos += millis * 1_000_000;
            meanwhile.run();
            return Collections.nCopies(maxBytes >> 10, KIB);
        });
    }

    @Test
    void shouldGrowOnALongLinkAndShrinkOnASlowOne() {
        List.of(500, 20_000, 10_000, 0).forEach(millis -> transfer(log, millis, () -> {}));

        assertThat(limitsKib).containsExactly(2_048, 8_192, 2_048, 1_024);
    }

    @Test
    void shouldReadLittleMoreThanTheRemainingOffsets() {
        for (long offsets : List.of(100L, 100L, Long.MAX_VALUE)) {
            log.runWithin(offsets, maxBytes -> {
                limitsKib.add(maxBytes >> 10);
                return Collections.nCopies(100, KIB);
            });
        }

        assertThat(limitsKib).containsExactly(2_048, 169, 2_048);
    }

    @Test
    void shouldShareThePoolAndReturnItAfterAFailure() {
        TransferSizes.OfLog other = sizes.forLog();
        transfer(log, 1, () -> transfer(other, 1, () -> {}));
        assertThatIllegalStateException()
                .isThrownBy(() -> transfer(log, 1, () -> {
                    transfer(other, 1, () -> {});
                    throw new IllegalStateException();
                }));
        transfer(log, 1, () -> transfer(other, 1, () -> {}));

        assertThat(limitsKib).containsExactly(2_048, 2_048, 8_192, 2_048, 512, 8_192);
    }
}

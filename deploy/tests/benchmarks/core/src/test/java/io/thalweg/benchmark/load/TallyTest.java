package io.thalweg.benchmark.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class TallyTest {
    private final Payloads payloads = new Payloads(100, 0);

    private Tally tally(long... records) {
        Tally tally = new Tally();
        for (long record : records) {
            tally.add(payloads.value(record));
        }
        return tally;
    }

    @Test
    void shouldAcceptAnyOrderButNoLossOrDuplicate() {
        Tally expected = Tally.of(payloads, 3);

        expected.requireSame(tally(2, 0, 1));
        assertThatThrownBy(() -> expected.requireSame(tally(0, 1))).hasMessage("2 records arrived instead of 3");
        assertThatThrownBy(() -> expected.requireSame(tally(0, 1, 1))).hasMessageContaining("other values");
    }
}

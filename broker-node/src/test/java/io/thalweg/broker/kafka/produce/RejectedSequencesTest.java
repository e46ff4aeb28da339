package io.thalweg.broker.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.KafkaHeader.Sequence;
import org.junit.jupiter.api.Test;

final class RejectedSequencesTest {

    private long nanos;
    private final RejectedSequences rejected = new RejectedSequences(() -> nanos);

    @Test
    void shouldRecognizeOnlyTheRetryOfTheLowestRejectedBatch() {
        assertThat(rejected.retriesLowest("t", 0, at(8))).isFalse();
        rejected.onRejected("t", 0, at(8));
        rejected.onRejected("t", 0, at(7));
        rejected.onRejected("t", 0, at(8));

        assertThat(rejected.retriesLowest("t", 0, at(7))).isTrue();
        assertThat(rejected.retriesLowest("t", 0, at(8))).isFalse();
        assertThat(rejected.retriesLowest("t", 1, at(7))).isFalse();
        assertThat(rejected.retriesLowest("t", 0, new Sequence(2, (short) 0, 7)))
                .isFalse();
    }

    @Test
    void shouldRememberARejectedStartUntilABatchIsAccepted() {
        rejected.onRejected("t", 0, at(0));
        rejected.onRejected("t", 0, at(3));
        assertThat(rejected.followsRejectedStart("t", 0, at(3))).isTrue();

        rejected.onAccepted("t", 0, at(0));
        assertThat(rejected.followsRejectedStart("t", 0, at(3))).isFalse();
    }

    @Test
    void shouldForgetABatchThatIsNotRetried() {
        rejected.onRejected("t", 0, at(0));
        nanos += RejectedSequences.RETENTION_NANOS - 1;
        rejected.onRejected("t", 0, at(9));
        assertThat(rejected.retriesLowest("t", 0, at(9))).isFalse();

        nanos++;
        rejected.onRejected("t", 0, at(9));
        assertThat(rejected.retriesLowest("t", 0, at(9))).isTrue();
    }

    @Test
    void shouldKeepItsEntriesAndAddNoneWhenFull() {
        for (int partition = 0; partition <= RejectedSequences.MAX_ENTRIES; partition++) {
            rejected.onRejected("t", partition, at(7));
        }

        assertThat(rejected.retriesLowest("t", 0, at(7))).isTrue();
        assertThat(rejected.retriesLowest("t", RejectedSequences.MAX_ENTRIES, at(7)))
                .isFalse();
    }

    private static Sequence at(int sequence) {
        return new Sequence(1, (short) 0, sequence);
    }
}

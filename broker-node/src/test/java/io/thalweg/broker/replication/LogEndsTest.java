package io.thalweg.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LogEndsTest {
    private final LogEnds ends = new LogEnds(10);

    @Test
    void shouldFollowWritesAndSyncs() {
        ends.appendedTo(20);
        assertEnds(20, 10, 10);

        ends.written(1);
        ends.appendedTo(30);
        assertEnds(30, 20, 10);

        ends.written(2);
        ends.synced(1);
        assertEnds(30, 30, 20);
        assertThat(ends.awaitsSync()).isTrue();

        ends.synced(2);
        assertEnds(30, 30, 30);
        assertThat(ends.awaitsSync()).isFalse();
    }

    @Test
    void shouldNotCountWhatWasCutBeforeTheSync() {
        ends.appendedTo(20);
        ends.written(1);
        ends.cutTo(15);
        ends.appendedTo(40);

        ends.synced(1);

        assertEnds(40, 15, 15);
    }

    @Test
    void shouldForgetWritesOfADroppedLog() {
        ends.appendedTo(20);
        ends.written(1);

        ends.restartAt(5);

        assertEnds(5, 0, 0);
        assertThat(ends.awaitsSync()).isFalse();
    }

    /** Otherwise a follower could join the holders at the leader's log start, and lose that position with the power. */
    @Test
    void shouldCountANewLogStartOnlyWhenItIsSynced() {
        ends.restartAt(48);
        ends.written(1);
        assertEnds(48, 48, 0);

        ends.synced(1);

        assertEnds(48, 48, 48);
    }

    private void assertEnds(long requested, long written, long durable) {
        assertThat(ends.requested()).isEqualTo(requested);
        assertThat(ends.written()).isEqualTo(written);
        assertThat(ends.durable()).isEqualTo(durable);
    }
}

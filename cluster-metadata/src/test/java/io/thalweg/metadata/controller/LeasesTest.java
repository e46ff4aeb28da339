package io.thalweg.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.model.BrokerId;
import org.junit.jupiter.api.Test;

final class LeasesTest {
    private static final BrokerId BROKER = new BrokerId(1);
    private static final Leases.Grant NONE = new Leases.Grant(0, 0);

    private final Leases leases =
            new Leases(2_000, new LeaseExtensions(Supervision.of(2_000, false, 200, 0), new TermStart(1, 0, 0, 0, 0)));

    @Test
    void shouldNotBeShortenedByTheCommitOfAnOlderCommand() {
        leases.committed(500, 7);
        leases.committed(100, 8);

        assertThat(leases.renew(BROKER, 8, 0, 500).millis()).isEqualTo(1_800);
    }

    @Test
    void shouldEndALeaseBeforeTheNextLeaderMayFence() {
        leases.committed(100, 7);

        assertThat(leases.renew(BROKER, 7, 0, 100)).isEqualTo(new Leases.Grant(1_800, 0));
        assertThat(leases.renew(BROKER, 7, 0, 1_600)).isEqualTo(new Leases.Grant(450, 0));
        assertThat(leases.renew(BROKER, 7, 0, 2_100)).isEqualTo(NONE);
    }

    @Test
    void shouldRequireTheCommandsOfEarlierLeaders() {
        assertThat(leases.renew(BROKER, 6, 0, 0)).isEqualTo(NONE);

        leases.committed(0, 7);

        assertThat(leases.renew(BROKER, 6, 0, 0)).isEqualTo(NONE);
    }

    @Test
    void shouldWithholdTheLeaseUntilADeposedBrokerHasAppliedALaterCommand() {
        leases.committed(0, 7);
        leases.revoke(BROKER, 10);

        leases.committed(10, 8);
        assertThat(leases.renew(BROKER, 8, 0, 20)).isEqualTo(new Leases.Grant(0, 1));

        leases.committed(11, 10);
        assertThat(leases.renew(BROKER, 9, 1, 20)).isEqualTo(NONE);
        assertThat(leases.renew(BROKER, 10, 1, 20).millis()).isPositive();
    }

    @Test
    void shouldWaitForTheConfirmationOfThisRevocationOrForTheTimeout() {
        assertThat(leases.revoke(BROKER, 0)).isFalse();
        leases.renew(BROKER, 7, 1, 5);
        assertThat(leases.revoke(BROKER, 5)).isTrue();
        leases.committed(6, 8);

        leases.revoke(BROKER, 100);
        leases.renew(BROKER, 8, 1, 105);

        assertThat(leases.revoke(BROKER, 2_099)).isFalse();
        assertThat(leases.revoke(BROKER, 2_100)).isTrue();
    }
}

package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.membership.Lease;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.runtime.testing.LocalBroker;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LeaseGraceTest {
    private static final Lease LEASE = new Lease(0, 0, 1_800);

    private final DirectMetadata metadata = new DirectMetadata(new UUID(1, 2));
    private final LocalBroker self = LocalBroker.start(1, new MemoryLogStore(), BrokerEpoch.NONE, metadata);
    private final LocalBroker peer = LocalBroker.start(2, new MemoryLogStore(), BrokerEpoch.NONE, metadata);
    private long nowMillis;
    private final LeaseGrace grace =
            new LeaseGrace(new BrokerId(1), new ProcessClock(() -> nowMillis * 1_000_000, () -> nowMillis));

    @AfterEach
    void stop() {
        self.close();
        peer.close();
    }

    @Test
    void shouldLastSixSecondsWhileAPeerResponds() {
        assertThat(stateAt(1_799)).isEqualTo(LeaseState.HELD);
        assertThat(stateAt(1_800)).isEqualTo(LeaseState.GRACE);
        nowMillis = 7_000;
        grace.onPeerResponse();
        assertThat(stateAt(7_799)).isEqualTo(LeaseState.GRACE);
        assertThat(stateAt(7_800)).isEqualTo(LeaseState.NONE);
    }

    @Test
    void shouldEndWhenNoPeerResponds() {
        assertThat(stateAt(2_000)).isEqualTo(LeaseState.NONE);
    }

    @Test
    void shouldLastLongerAndNeedNoResponsesDuringStarvation() {
        grace.setStarved(true);

        assertThat(stateAt(11_799)).isEqualTo(LeaseState.GRACE);
        assertThat(stateAt(11_800)).isEqualTo(LeaseState.NONE);
    }

    @Test
    void shouldNeedNoResponsesWithoutActivePeers() {
        metadata.apply(new Command.FenceBrokers(List.of(peer.identity())));

        assertThat(stateAt(5_000)).isEqualTo(LeaseState.GRACE);
    }

    @Test
    void shouldNotApplyToAFencedBroker() {
        metadata.apply(new Command.FenceBrokers(List.of(self.identity())));

        assertThat(stateAt(1_800)).isEqualTo(LeaseState.NONE);
    }

    @Test
    void shouldNotApplyToALeaseThatWasGivenUp() {
        assertThat(grace.stateOf(Lease.NONE, metadata.image())).isEqualTo(LeaseState.NONE);
    }

    private LeaseState stateAt(long millis) {
        nowMillis = millis;
        return grace.stateOf(LEASE, metadata.image());
    }
}

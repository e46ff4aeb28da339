package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.metadata.model.access.AccessMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StaleAccessTest {

    private LeaseState lease = LeaseState.HELD;
    private AccessMode mode = AccessMode.ENFORCE;
    private long nanos;
    private final StaleAccess stale = new StaleAccess(() -> lease, () -> mode, () -> nanos);

    @Test
    void shouldSuspendReadsFromMinutesAfterTheLastLeaseUntilTheNext() {
        assertThat(suspendsAfter(Duration.ofDays(1))).isFalse();

        lease = LeaseState.NONE;
        assertThat(suspendsAfter(StaleAccess.MAX_AGE.minusSeconds(1))).isFalse();
        assertThat(suspendsAfter(Duration.ofSeconds(1))).isTrue();

        lease = LeaseState.HELD;
        assertThat(stale.suspendsReads()).isFalse();
        assertThat(suspendsAfter(Duration.ofSeconds(1))).isFalse();
    }

    @Test
    void shouldKeepServingAnOpenCluster() {
        mode = AccessMode.OPEN;
        lease = LeaseState.NONE;

        assertThat(suspendsAfter(Duration.ofDays(1))).isFalse();
    }

    private boolean suspendsAfter(Duration time) {
        nanos += time.toNanos();
        stale.check();
        return stale.suspendsReads();
    }
}

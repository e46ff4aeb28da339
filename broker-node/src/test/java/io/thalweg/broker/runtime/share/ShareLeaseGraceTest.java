package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.share.ShareError;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ShareLeaseGraceTest {
    @Test
    void shouldLoadAndDeliverOnlyAfterTheLeaseIsRenewed() {
        LeaderRig rig = new LeaderRig();
        rig.produce("before the load", "after the load");
        rig.log.withoutLease = LeaseState.GRACE;

        for (long offset = 0; offset < 2; offset++) {
            rig.log.leased = false;
            CompletableFuture<Acquired> response = rig.ask(KEY, 1);
            rig.run();
            rig.advance(3_000);
            assertThat(response).isNotDone();

            rig.log.leased = true;
            rig.advance(LeaderContext.LEASE_CHECK_MILLIS);
            assertThat(response).isDone();
            assertThat(offsets(response.join())).containsExactly(offset);
        }
    }

    @Test
    void shouldRejectAWaitingRequestWhenTheGracePeriodEnds() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        rig.receive(1);
        rig.log.withoutLease = LeaseState.GRACE;
        rig.log.leased = false;
        CompletableFuture<Acquired> response = rig.ask(KEY, 1);
        rig.run();
        assertThat(response).isNotDone();

        rig.log.withoutLease = LeaseState.NONE;
        rig.advance(LeaderContext.LEASE_CHECK_MILLIS);

        assertThat(response).isDone();
        assertThat(rig.errorOf(response)).isEqualTo(ShareError.NOT_LEADER);
    }
}

package io.thalweg.broker.runtime.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.share.ShareOutcome;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues whose records are in object storage. */
final class ShareTierTest {
    private final LeaderRig rig = new LeaderRig();

    @Test
    void shouldWaitForALoadWithoutPolling() {
        rig.produce("a");
        CompletableFuture<Void> load = new CompletableFuture<>();
        rig.log.readRefusal = new Refusal.Loading(load, false);

        CompletableFuture<Acquired> request = rig.ask(LeaderRig.KEY, 1);
        rig.advance(1_000);
        assertThat(request).isNotDone();
        assertThat(rig.log.reads).isOne();
        rig.log.readRefusal = null;
        load.complete(null);

        assertThat(LeaderRig.offsets(rig.await(request))).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepRecordsAndLocksWhileTheBucketFails(boolean hangs) {
        rig.produce("a");
        Acquired locked = rig.receive(1);
        rig.produce("b");
        Refusal.ByTier failure = hangs
                ? new Refusal.Loading(CompletableFuture.completedFuture(null), true)
                : new Refusal.TierUnavailable("An object is missing.");
        rig.log.readRefusal = failure;

        for (int attempt = 0; attempt < 20; attempt++) {
            assertThat(rig.receive(1).parts()).isEmpty();
            rig.advance(100);
        }
        rig.ack(locked, ShareOutcome.ACCEPT);
        assertThat(rig.figures().backlog()).isOne();
        assertThat(rig.figures().diagnosis().problem()).isEqualTo(failure.message());

        rig.log.readRefusal = null;
        rig.advance(100);
        assertThat(LeaderRig.singles(rig.receive(1)))
                .extracting(Acquired.Single::deliveryCount)
                .containsExactly(1);
        assertThat(rig.figures().diagnosis().problem()).isEmpty();
    }
}

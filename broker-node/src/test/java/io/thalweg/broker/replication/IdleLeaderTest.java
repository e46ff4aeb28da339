package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader that gets no ticks for longer than a follower may lag. */
final class IdleLeaderTest {
    private static final LeaderEpoch EPOCH = new LeaderEpoch(30);

    private final ReplicaFixture fixture = new ReplicaFixture();

    @Test
    void shouldCountTheLagOfAFollowerFromTheFirstWriteAfterTheIdleTime() {
        fixture.view(1, 30);
        fixture.store();
        for (int broker : List.of(2, 3)) {
            fixture.replica.onFollowerMessage(
                    stream(broker), new FollowerMessage.Follow(EPOCH, 0, 0, 0, 0, 0, 0, 0, 1));
            replicate(broker, 0);
        }

        fixture.replica.onTime(30_000, 1_030_000);
        fixture.append();
        fixture.store();
        List<ReplicaAction> actions = new ArrayList<>(replicate(2, 1));
        actions.addAll(fixture.replica.onTick());
        fixture.replica.onTime(41_000, 1_041_000);

        assertThat(only(ReplicaAction.ProposeHolders.class, actions)).isEmpty();
        assertThat(only(ReplicaAction.ProposeHolders.class, fixture.replica.onTick()))
                .hasSize(1);
    }

    private List<ReplicaAction> replicate(int broker, long offset) {
        fixture.replica.onBatchesRead(stream(broker), EPOCH, offset, List.of(ReplicaFixture.stamped(offset, 30)));
        return fixture.replica.onFollowerMessage(
                stream(broker), new FollowerMessage.Ack(EPOCH, offset + 1, offset + 1, FollowerMessage.Ack.NO_CHAIN));
    }
}

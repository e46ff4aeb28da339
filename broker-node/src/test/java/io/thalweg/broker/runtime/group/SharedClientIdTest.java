package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.SplitGate.Fence;
import io.thalweg.broker.security.quota.ClientIdentity;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a leader concludes about clients that it cannot tell apart. */
class SharedClientIdTest {
    private static final String ID = "rdkafka";
    private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    private static final Fence FENCE = new Fence(PARTITION, 10);

    private long nowMillis;
    private final FenceFetches fetches = new FenceFetches(() -> nowMillis);
    private final HandOvers handOvers = new HandOvers(() -> nowMillis);

    @Test
    void shouldCountAClientAsBusyUntilItsOwnConnectionKeepsFetchingPastTheFence() {
        fetch(1, 0);
        fetch(1, 10);
        for (int times = 0; times < 10; times++) {
            fetch(2, 10);
        }
        assertThat(fetches.readsBelow(FENCE, ID)).isTrue();
        assertThat(fetches.readsBelow(FENCE, "other")).isFalse();

        fetch(1, 10);
        fetch(1, 10);
        assertThat(fetches.readsBelow(FENCE, ID)).isFalse();
    }

    @Test
    void shouldForgetAClientThatStoppedBelowTheFence() {
        fetch(1, 0);

        nowMillis += FenceFetches.PROCESSING_MILLIS;

        assertThat(fetches.readsBelow(FENCE, ID)).isFalse();
    }

    @Test
    void shouldGiveTheLowestFirstEndToEveryClientWithTheIdForAShortTime() {
        handOvers.expect(PARTITION, ID, 5);
        handOvers.expect(PARTITION, ID, 8);
        nowMillis += HandOvers.UNASKED_MILLIS / 2;

        assertThat(handOvers.answer(PARTITION, "other", 0, 20)).isEqualTo(20);
        assertThat(handOvers.answer(PARTITION, ID, 0, 0)).as("the start").isZero();
        assertThat(handOvers.answer(PARTITION, ID, 0, 20)).isEqualTo(5);
        assertThat(handOvers.answer(PARTITION, ID, 6, 20)).as("after retention").isEqualTo(6);
        nowMillis += HandOvers.ASKED_MILLIS;
        assertThat(handOvers.answer(PARTITION, ID, 0, 20)).isEqualTo(20);
    }

    private void fetch(int connection, long offset) {
        var splits = List.of(new Split(1, 2, List.of(FENCE.offset()), false, false));
        fetches.onFetch(PARTITION, splits, new ClientIdentity("", ID, "host"), connection, offset);
    }
}

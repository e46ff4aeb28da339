package io.thalweg.broker.rpc.queue;

import static io.thalweg.broker.rpc.queue.TwoBrokers.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.queue.admin.QueueHints;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class QueueHintsTest {
    private final TwoBrokers brokers = new TwoBrokers();
    private final QueueHints hints = new QueueHints(brokers.view::image, brokers.leaders);
    private final Topic jobs = brokers.topic("jobs", 2);

    @AfterEach
    void stop() {
        brokers.close();
    }

    @Test
    void shouldKnowAQueueThatHasCalledOneLeader() {
        Topic events = brokers.topic("events", 1);

        result(brokers.leaders
                .figures(new ShareKey(TwoBrokers.GROUP, new PartitionId(jobs.id(), 1)))
                .handle((figures, problem) -> true));

        assertThat(result(hints.mayHaveQueue(jobs))).isTrue();
        assertThat(result(hints.mayHaveQueue(events))).isFalse();
    }

    @Test
    void shouldKnowAQueueThatItsCoordinatorHasAnnounced() {
        Topic idle = brokers.topic("idle", 1);
        assertThat(result(hints.mayHaveQueue(idle))).isFalse();

        hints.announce(idle.id());

        assertThat(result(hints.mayHaveQueue(idle))).isTrue();
    }

    @Test
    void shouldNotRuleOutAQueueWhileALeaderIsSilent() {
        brokers.killSecond();

        assertThat(result(hints.mayHaveQueue(jobs))).isTrue();
    }
}

package io.thalweg.broker.rpc.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RewriteQueuesTest {

    private static final PartitionId FIRST = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    private static final PartitionId SECOND = new PartitionId(FIRST.topic(), 1);

    private final Deque<Runnable> workers = new ArrayDeque<>();
    private final RewriteQueues queues = new RewriteQueues(workers::add);
    private final List<String> ran = new ArrayList<>();

    @Test
    void shouldHaveNoMoreWorkersThanTheHeapCanHold() {
        assertThat(RewriteQueues.workerCount(64, 512L << 20)).isEqualTo(2);
        assertThat(RewriteQueues.workerCount(16, 2L << 30)).isEqualTo(8);
        assertThat(RewriteQueues.workerCount(1, 64L << 20)).isOne();
    }

    @Test
    void shouldLetNoBatchOvertakeAnotherOfItsPartition() {
        run(FIRST, true, "slow");
        run(FIRST, false, "behind");
        run(SECOND, false, "elsewhere");
        assertThat(ran).containsExactly("elsewhere");
        assertThat(workers).hasSize(1);

        work();
        run(FIRST, false, "later");

        assertThat(ran).containsExactly("elsewhere", "slow", "behind", "later");
    }

    @Test
    void shouldLetPartitionsTakeTurns() {
        run(FIRST, true, "a1");
        run(FIRST, true, "a2");
        run(SECOND, true, "b1");

        work();

        assertThat(ran).containsExactly("a1", "b1", "a2");
    }

    @Test
    void shouldPauseWhileUncommittedBatchesHaveGrownByTooMuch() {
        long growth = RewriteQueues.MAX_GROWTH_BYTES + 1;
        queues.run(FIRST, this, true, () -> queues.grow(FIRST, growth));
        run(FIRST, true, "next");
        work();
        assertThat(ran).isEmpty();

        queues.grow(FIRST, -growth);
        work();

        assertThat(ran).containsExactly("next");
    }

    private void run(PartitionId partition, boolean slow, String name) {
        queues.run(partition, this, slow, () -> ran.add(name));
    }

    private void work() {
        while (!workers.isEmpty()) {
            workers.remove().run();
        }
    }
}

package io.thalweg.client.internal.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Assignor;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.GroupSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PollLivenessTest {
    private static final long SECOND = 1_000_000_000;
    private static final long HOUR = 3_600 * SECOND;

    private final PollLiveness liveness = withInterval(null);

    private static PollLiveness withInterval(@Nullable Duration maxPollInterval) {
        return new PollLiveness(new GroupSettings(
                "billing", "", Duration.ofSeconds(10), Assignor.UNIFORM_STICKY, Duration.ZERO, maxPollInterval, true));
    }

    private static void onThreadThatEnds(Runnable work) throws InterruptedException {
        Thread thread = new Thread(work, "poller");
        thread.start();
        thread.join();
    }

    @Test
    void shouldKeepASlowThreadAndGiveAnEndedOneASessionTimeout() throws Exception {
        var whileAlive = new CompletableFuture<Boolean>();
        liveness.polled(0); // at startup
        onThreadThatEnds(() -> {
            liveness.polled(0);
            whileAlive.complete(liveness.reasonToLeave(HOUR) == null);
        });

        assertThat(whileAlive).isCompletedWithValue(true);
        assertThat(liveness.reasonToLeave(HOUR + 9 * SECOND)).isNull();
        assertThat(liveness.reasonToLeave(HOUR + 10 * SECOND)).contains("thread poller has ended");
    }

    @Test
    void shouldStayOnceAPollHasFollowedTheEndOfAThread() throws Exception {
        onThreadThatEnds(() -> liveness.polled(0));
        onThreadThatEnds(() -> liveness.polled(0));

        assertThat(liveness.reasonToLeave(HOUR)).isNull();
    }

    @Test
    void shouldStayOnceLivingThreadsHaveTakenTurns() throws Exception {
        liveness.polled(0);
        onThreadThatEnds(() -> {
            liveness.polled(0);
            CompletableFuture.runAsync(() -> liveness.polled(0), task -> new Thread(task).start())
                    .join();
        });

        assertThat(liveness.reasonToLeave(HOUR)).isNull();
    }

    @Test
    void shouldIgnoreAThreadThatOnlySubscribedOrThatPolledForAnEarlierSubscription() throws Exception {
        onThreadThatEnds(() -> liveness.polled(0));
        onThreadThatEnds(() -> liveness.subscribed(0));

        assertThat(liveness.reasonToLeave(HOUR)).isNull();
    }

    @Test
    void shouldStayWhileOtherThreadsCommitNewOffsets() throws Exception {
        TopicPartition partition = new TopicPartition("orders", 0);
        onThreadThatEnds(() -> liveness.polled(0));

        liveness.committed(Map.of(partition, CommittedOffset.of(1)), 9 * SECOND);
        assertThat(liveness.reasonToLeave(18 * SECOND)).isNull();

        liveness.committed(Map.of(partition, CommittedOffset.of(1)), 18 * SECOND);
        assertThat(liveness.reasonToLeave(19 * SECOND)).isNotNull();
    }

    @Test
    void shouldNotCountTheWaitForRecordsTowardTheInterval() {
        var limited = withInterval(Duration.ofSeconds(1));
        limited.polled(0);
        limited.waiting();
        assertThat(limited.reasonToLeave(HOUR)).isNull();

        limited.polled(HOUR);
        assertThat(limited.reasonToLeave(HOUR + SECOND)).isNull();
        assertThat(limited.reasonToLeave(HOUR + 2 * SECOND)).contains("maxPollInterval of 1000 ms");
    }
}

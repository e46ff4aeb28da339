package io.thalweg.broker.runtime.sending;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.runtime.RuntimeSettings;
import io.thalweg.broker.runtime.link.RuntimeListener;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.runtime.loop.LoopEvents;
import io.thalweg.broker.runtime.loop.LoopGroup;
import io.thalweg.broker.runtime.loop.PartitionLoop;
import io.thalweg.broker.runtime.loop.Turn;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates copies in steps of 10 ms. A read takes one step, so a copy reaches at most 10 MB/s. */
final class ThrottledCopyTest {
    private static final int READ_BYTES = 100_000;
    private static final int STEPS_PER_SECOND = 100;
    private static final long MB = 1_000_000;

    private final List<Runnable> timers = new ArrayList<>();
    private final List<Copy> copies = new ArrayList<>();
    private long nanos;
    private final MoveThrottle throttle = new MoveThrottle(READ_BYTES, () -> nanos, timers::add);
    private CompletableFuture<Void> done = new CompletableFuture<>();
    private final LoopGroup loops = new LoopGroup(
            RuntimeSettings.usual(new BrokerId(1), new UUID(1, 1), 2, 512L << 20)
                    .loops(),
            new LoopClock(() -> 0, () -> 0),
            new MemoryLogStore(),
            new LoopEvents(RuntimeListener.NONE, () -> {}, () -> {}, bug -> done.completeExceptionally(bug)));
    private final PartitionLoop loop = loops.of(0);

    @BeforeEach
    void start() {
        throttle.rate(MB);
        loops.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        loops.stop();
    }

    @ParameterizedTest(name = "{0} bytes are written per second")
    @ValueSource(longs = {0, MB / 2, 2 * MB, 8 * MB})
    void shouldShrinkEachBacklogByItsShareOfTheThrottle(long writtenPerSecond) {
        Copy busy = new Copy(10 * MB, writtenPerSecond);
        Copy idle = new Copy(10 * MB, 0);

        run(10);
        assertThat(List.of(busy, idle)).allMatch(copy -> Math.abs(copy.lagBytes - 5 * MB) <= 3 * READ_BYTES);

        run(11);
        assertThat(List.of(busy, idle)).allMatch(copy -> copy.reachedEnd);
    }

    @Test
    void shouldThrottleWhatWasWrittenWhileTheFollowerWasAbsent() {
        Copy copy = new Copy(10 * MB, 5 * MB);
        run(1);
        copy.stream = null;
        run(10);
        long lagBytes = copy.lagBytes;

        copy.stream = stream(2);
        run(10);

        assertThat(lagBytes - copy.lagBytes).isBetween(9 * MB, 11 * MB);
    }

    @Test
    void shouldReportOnlyTheCopiesThatDoNotGain() {
        throttle.rate(1);
        Copy finished = new Copy(READ_BYTES / 2, MB);
        Copy waiting = new Copy(10 * MB, 0);
        Copy busy = new Copy(10 * MB, 2 * MB);
        Copy tooBusy = new Copy(10 * MB, 12 * MB);
        Copy absent = new Copy(10 * MB, 0);
        absent.stream = null;

        assertThat(laggingAfterAnInterval(true)).isEmpty();
        assertThat(laggingAfterAnInterval(true)).contains(absent);
        assertThat(laggingAfterAnInterval(true)).containsExactly(tooBusy, absent);
        assertThat(laggingAfterAnInterval(false)).isEmpty();
        assertThat(List.of(finished, waiting, busy))
                .map(copy -> copy.reachedEnd)
                .containsExactly(true, false, false);
    }

    private List<Copy> laggingAfterAnInterval(boolean leading) {
        run(3);
        return copies.stream()
                .filter(copy -> copy.reads.progress().endInterval(leading) != null)
                .toList();
    }

    private void run(int seconds) {
        done = new CompletableFuture<>();
        loop.post(turn -> step(turn, seconds * STEPS_PER_SECOND));
        done.join();
    }

    private void step(Turn turn, int left) {
        if (left == 0) {
            done.complete(null);
            return;
        }
        nanos += 1_000_000_000 / STEPS_PER_SECOND;
        copies.forEach(copy -> copy.step(turn));
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
        loop.post(next -> step(next, left - 1));
    }

    private static PeerStream stream(long number) {
        return new PeerStream(new BrokerId(2), new BrokerEpoch(1), number, Lane.BULK);
    }

    private final class Copy {
        private final long writtenPerSecond;
        private @Nullable SendRequest reading;
        private final ThrottledCopy reads = new ThrottledCopy(throttle, loop, (turn, request) -> reading = request);
        private @Nullable PeerStream stream = stream(1);
        private long lagBytes;
        private boolean requested;
        private boolean reachedEnd;

        Copy(long backlogBytes, long writtenPerSecond) {
            this.lagBytes = backlogBytes;
            this.writtenPerSecond = writtenPerSecond;
            copies.add(this);
        }

        void step(Turn turn) {
            if (reading != null) {
                long bytes = Math.min(READ_BYTES, lagBytes);
                lagBytes -= bytes;
                reachedEnd |= lagBytes == 0;
                reads.onSent(reading, bytes, lagBytes == 0);
                reading = null;
                requested = false;
            }
            if (!requested && stream != null && lagBytes > 0) {
                requested = true;
                reads.request(turn, new SendRequest(stream, new LeaderEpoch(1), 0));
            }
            if (writtenPerSecond > 0) {
                lagBytes += writtenPerSecond / STEPS_PER_SECOND;
                reads.onAppended(turn, writtenPerSecond / STEPS_PER_SECOND);
            }
        }
    }
}

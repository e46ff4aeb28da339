package io.thalweg.client;

import static io.thalweg.client.ListenerRig.staysTrue;
import static io.thalweg.client.ListenerRig.until;
import static io.thalweg.proto.v1.AckOutcome.ACCEPT;
import static io.thalweg.proto.v1.AckOutcome.RELEASE;
import static io.thalweg.proto.v1.AckOutcome.RENEW;
import static io.thalweg.proto.v1.AckOutcome.UNLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerHealth.State;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.fake.FakeQueues;
import io.thalweg.client.testing.FakeProducer;
import io.thalweg.harness.Slow;
import io.thalweg.proto.v1.ReceivedRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which records the listener of a queue locks, and how long it keeps them. */
@Slow
final class QueueListenerLocksTest {
    private final ListenerRig rig;
    private final FakeQueues queue;
    private final CountDownLatch proceed = new CountDownLatch(1);

    QueueListenerLocksTest() throws Exception {
        rig = new ListenerRig();
        queue = rig.cluster.queues();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private void offer(String prefix, int count) {
        queue.offer(IntStream.range(0, count).mapToObj(index -> prefix + index).toArray(String[]::new));
    }

    /** Blocks at values that start with "slow", and ignores an interrupt except for noting it. */
    private void handle(ConsumerRecord<String, String> record, Output out) {
        if (String.valueOf(record.value()).startsWith("slow")) {
            rig.note(record, out);
            try {
                proceed.await();
            } catch (InterruptedException e) {
                rig.seen.add("interrupted");
            }
        }
    }

    @Test
    void shouldLockOnlyWhatItsWorkersCanStart() {
        offer("slow", 50);

        rig.queue().start(this::handle);

        until(() -> rig.seen.size() == 4);
        staysTrue(() -> queue.locked() == 4);
        assertThat(queue.applied()).isEmpty();
    }

    @Test
    void shouldFetchAheadForFastHandlersAndReturnTheSurplusWhenTheySlowDown() {
        offer("fast", 5_000);
        offer("slow", 5_000);

        rig.queue().ordered(Ordering.NONE).start(this::handle);

        until(() -> rig.seen.size() == 4 && queue.locked() == 4);
        assertThat(queue.with(ACCEPT)).hasSizeGreaterThan(1_000);
        assertThat(queue.with(UNLOCK)).isNotEmpty();
        assertThat(queue.acknowledgeCalls()).isLessThan(queue.applied().size() / 2);
    }

    private void offerSuspect(String value) {
        queue.offer(ReceivedRecord.newBuilder().setSuspect(true).setValue(ByteString.copyFromUtf8(value)));
    }

    @Test
    void shouldHoldNoOtherSuspectWhileASuspectRuns() {
        IntStream.range(0, 10).forEach(index -> offerSuspect("suspect" + index));
        List<Integer> lockedDuringHandlers = new CopyOnWriteArrayList<>();

        rig.queue().ordered(Ordering.NONE).start((record, out) -> lockedDuringHandlers.add(queue.locked()));

        until(() -> queue.with(ACCEPT).size() == 10);
        assertThat(lockedDuringHandlers).hasSize(10).containsOnly(1);
    }

    @Test
    void shouldReceiveAgainWhenASuspectOutlastsItsLockDuration() {
        queue.lockMillis(3_000);
        offerSuspect("slow");
        rig.queue().start(this::handle);
        until(() -> rig.seen.size() == 1);

        queue.offer("fast");

        until(() -> queue.with(ACCEPT).equals(List.of("fast")));
        assertThat(queue.applied().get(0).getOutcome()).isEqualTo(RENEW);
    }

    @Test
    void shouldKeepASuspectThatWaitsBehindASlowBatch() {
        queue.lockMillis(3_000);
        offerSuspect("suspect");
        queue.offer("slow");

        rig.queue().concurrency(1).startBatches(100, (records, out) -> handle(records.get(0), out));

        until(() -> !queue.with(RENEW).isEmpty());
        assertThat(queue.with(UNLOCK)).isEmpty();
        proceed.countDown();
        until(() -> queue.with(ACCEPT).size() == 2);
    }

    @Test
    void shouldHoldNoMoreThanMaxInFlight() {
        FakeProducer<String, String> invoices = FakeProducer.of(Serdes.string(), Serdes.string());
        invoices.hold();
        offer("fast", 100);

        Listener listener =
                rig.queue().maxInFlight(10).start((record, out) -> out.send(invoices, "invoices", "a", "b"));

        until(() -> listener.health().inFlight() == 10);
        staysTrue(() -> queue.locked() == 10);
        invoices.release();
        until(() -> queue.with(ACCEPT).size() == 100);
    }

    @Test
    void shouldRenewALockWhileTheHandlerRunsAndWhileItDrains() {
        queue.lockMillis(3_000);
        queue.offer("slow");
        Listener listener = rig.queue().start(this::handle);
        until(() -> queue.with(RENEW).size() == 1);

        CompletableFuture<Void> closed = listener.closeAsync();
        until(() -> queue.with(RENEW).size() >= 2);
        proceed.countDown();
        closed.join();

        assertThat(queue.with(ACCEPT)).containsExactly("slow");
        assertThat(queue.applied().get(0).getDelayMillis()).isEqualTo(3_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"ERROR_REASON_LOCK_LOST", "ERROR_REASON_NOT_LEADER", "ERROR_REASON_INVALID_REQUEST"})
    void shouldInterruptTheHandlerAndDiscardItsOutputIfTheLockEnds(io.thalweg.proto.v1.ErrorReason reason) {
        FakeProducer<String, String> invoices = FakeProducer.of(Serdes.string(), Serdes.string());
        queue.refuse(RENEW, reason);
        Listener listener = rig.queue().start((record, out) -> {
            handle(record, out);
            out.send(invoices, "invoices", "a", record.value());
        });
        queue.offer("first");
        until(() -> queue.with(ACCEPT).size() == 1);

        queue.lockMillis(600);
        queue.offer("slow");

        until(() -> rig.seen.contains("interrupted") && listener.health().inFlight() == 0);
        assertThat(invoices.sent()).hasSize(1);
        assertThat(queue.with(ACCEPT)).containsExactly("first");
        assertThat(listener.stopped()).isNotDone();
    }

    @Test
    void shouldNotAcceptARecordWhoseHandlerReturnsBecauseItWasInterrupted() {
        queue.refuse(RENEW, io.thalweg.proto.v1.ErrorReason.ERROR_REASON_LOCK_LOST);
        queue.lockMillis(600);
        queue.offer("slow");
        Listener listener = rig.queue().start(this::handle);
        until(() -> rig.seen.contains("interrupted") && listener.health().inFlight() == 0);

        listener.close();

        assertThat(queue.with(ACCEPT)).isEmpty();
    }

    @Test
    void shouldUnlockUnstartedRecordsWhenItIsPaused() {
        offer("fast", 500);
        offer("slow", 500);
        Listener listener = rig.queue().start(this::handle);
        until(() -> rig.seen.size() == 4);

        listener.pause();
        proceed.countDown();

        until(() -> queue.locked() == 0 && listener.health().state() == State.PAUSED);
        staysTrue(() -> rig.seen.size() == 4);
        listener.resume();
        until(() -> queue.with(ACCEPT).size() == 1_000);
    }

    @Test
    void shouldLeaveNoLockBehindWhenItCloses() {
        offer("fast", 500);
        offer("slow", 500);
        Listener listener = rig.queue().drain(Duration.ofMillis(50)).start(this::handle);
        until(() -> rig.seen.size() == 4);

        listener.close();

        assertThat(queue.locked()).isZero();
        assertThat(queue.with(ACCEPT)).allMatch(value -> value.startsWith("fast"));
        assertThat(queue.with(RELEASE)).isEmpty();
        until(() -> rig.seen.stream().filter("interrupted"::equals).count() == 4);
    }

    @Test
    void shouldMoveOnFromBrokersThatAreDownOrStalled() throws Exception {
        try (FakeCluster cluster = FakeCluster.start(3)) {
            cluster.createTopic("orders", 3);
            ThalwegClient client = cluster.client().connect();
            try {
                Listener listener = client.listener(Serdes.string(), Serdes.string())
                        .group("mail")
                        .topics("orders")
                        .concurrency(1)
                        .queue()
                        .start(rig::note);
                until(() -> listener.health().state() == State.RUNNING);

                listener.pause();
                staysTrue(() -> listener.health().state() == State.PAUSED);
                cluster.broker(cluster.partition("orders", 0).leader()).stop();
                cluster.queues().stall(cluster.partition("orders", 1).leader());
                cluster.queues().offer("a1", "b1", "c1", "d1");
                listener.resume();

                until(() -> cluster.queues().with(ACCEPT).size() == 4);
            } finally {
                client.close(Duration.ZERO);
            }
        }
    }
}

package io.thalweg.client;

import static io.thalweg.client.ListenerRig.failureOf;
import static io.thalweg.client.ListenerRig.staysTrue;
import static io.thalweg.client.ListenerRig.until;
import static io.thalweg.proto.v1.MemberStallCause.MEMBER_STALL_CAUSE_HANDLER_RUNNING;
import static io.thalweg.proto.v1.MemberStallCause.MEMBER_STALL_CAUSE_NOT_POLLING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.RecordHandler;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.observe.Metric;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.MemberStall;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A consumer that does not poll and a handler that does not return are reported, and can be limited. */
@Timeout(120)
final class StallTest {
    private static final Duration MOMENT = Duration.ofMillis(20);
    /** Only the test's clock reaches this limit. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final ListenerRig rig;
    private final CountDownLatch release = new CountDownLatch(1);
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.thalweg.client");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage());
        }
    };

    StallTest() throws Exception {
        rig = new ListenerRig();
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(appender);
        release.countDown();
        rig.close();
    }

    private ConsumerBuilder<String, String> member() {
        return rig.client.consumer(Serdes.string(), Serdes.string()).group("billing");
    }

    private static void pollUntilAssigned(Consumer<String, String> consumer) {
        until(() -> consumer.poll(MOMENT).isEmpty() && consumer.assignment().size() == 2);
    }

    private MemberStall reported() {
        return rig.cluster.broker(1).lastStall();
    }

    private double gauge(String name) {
        return rig.client.metrics().all().stream()
                .filter(metric -> metric.name().equals(name))
                .mapToDouble(Metric::value)
                .sum();
    }

    private List<String> logged(String words) {
        return log.stream().filter(line -> line.contains(words)).toList();
    }

    /** The first call ignores interrupts until the release. Each call sends its number. */
    private RecordHandler<String, String> hangingOnce() {
        return (record, out) -> {
            rig.note(record, out);
            int call = rig.seen.size();
            out.send(rig.producer, "invoices", "key", record.value() + " in call " + call);
            while (call == 1 && release.getCount() > 0) {
                try {
                    release.await();
                } catch (InterruptedException e) {
                    log.add("the handler was interrupted");
                }
            }
        };
    }

    @Test
    void shouldReportAConsumerThatDoesNotPollAndLetItKeepItsPartitions() {
        rig.send(0, "a1");
        Consumer<String, String> consumer = member().build();
        consumer.subscribe(List.of("orders"));
        until(() -> !consumer.poll(MOMENT).isEmpty());

        rig.clock.advance(Duration.ofSeconds(31));

        until(() -> reported().getCause() == MEMBER_STALL_CAUSE_NOT_POLLING
                && !logged("has not polled").isEmpty());
        assertThat(reported().getMillis()).isGreaterThanOrEqualTo(31_000);
        assertThat(reported().getDetail()).contains(Thread.currentThread().getName());
        assertThat(gauge("thalweg.consumer.stalled")).isOne();
        assertThat(logged("has not polled")).singleElement().asString().contains("shouldReportAConsumer");
        consumer.commit();
        assertThat(rig.committed(0)).isOne();

        until(() -> consumer.poll(MOMENT).isEmpty() && reported().getMillis() == 0);
        assertThat(gauge("thalweg.consumer.stalled")).isZero();
    }

    @Test
    void shouldLeaveWithoutCommittingTheLastPollOfAThreadThatHasEnded() throws Exception {
        rig.send(0, "a1");
        Consumer<String, String> consumer =
                member().staticId("one").autoCommit(MOMENT).build();
        consumer.subscribe(List.of("orders"));
        Thread poller = new Thread(() -> until(() -> !consumer.poll(MOMENT).isEmpty()), "billing-loop");
        poller.start();
        poller.join();

        rig.clock.advance(Duration.ofSeconds(10));

        until(() -> rig.cluster.memberCount() == 0
                && !logged("thread billing-loop has ended").isEmpty());
        until(() -> !consumer.poll(MOMENT).isEmpty());
        assertThat(rig.committed(0)).isZero();
        assertThat(logged("automatic commit")).isEmpty();
    }

    @Test
    void shouldJoinAgainOnlyAtTheNextPollAfterARemoval() {
        Consumer<String, String> consumer = member().build();
        consumer.subscribe(List.of("orders"));
        pollUntilAssigned(consumer);

        rig.cluster.evictMembers();

        until(() -> !logged("was removed from group billing").isEmpty());
        staysTrue(() -> rig.cluster.memberCount() == 0);
        pollUntilAssigned(consumer);
    }

    @Test
    void shouldKeepWatchingAMemberWhoseOnLostHasThrown() {
        Consumer<String, String> consumer = member().maxPollInterval(LIMIT).build();
        consumer.subscribe(List.of("orders"), new RebalanceListener() {
            @Override
            public void onLost(Set<TopicPartition> partitions) {
                throw new IllegalStateException("a bug");
            }
        });
        pollUntilAssigned(consumer);
        rig.cluster.evictMembers();
        assertThatThrownBy(() -> consumer.poll(LIMIT)).hasMessage("a bug");
        until(() -> rig.cluster.memberCount() == 1);

        rig.clock.advance(LIMIT);

        until(() -> !logged("within its maxPollInterval").isEmpty());
    }

    @Test
    void shouldNotWaitForAPositionOnAnInterruptedThread() {
        TopicPartition missing = new TopicPartition("missing", 0);
        Consumer<String, String> consumer = member().build();
        consumer.assign(List.of(missing));

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> consumer.position(missing))
                    .isInstanceOfSatisfying(
                            ThalwegException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.INTERRUPTED));
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void shouldReportAHungHandlerAndRecoverFromARemoval() {
        rig.send(0, "a1");
        Listener listener = rig.listener().start(hangingOnce());
        until(() -> rig.seen.size() == 1);

        rig.clock.advance(Duration.ofSeconds(31));

        until(() -> reported().getCause() == MEMBER_STALL_CAUSE_HANDLER_RUNNING
                && !logged("in its handler").isEmpty());
        assertThat(reported().getDetail()).contains("offset 0 of orders-0");
        assertThat(listener.health().stalledHandlers()).singleElement().satisfies(stalled -> {
            assertThat(stalled.partition()).isEqualTo(new TopicPartition("orders", 0));
            assertThat(logged("in its handler")).singleElement().asString().contains(stalled.thread(), "hangingOnce");
        });
        assertThat(gauge("thalweg.listener.stalled.handlers")).isOne();
        assertThat(logged("the handler was interrupted")).isEmpty();

        rig.cluster.evictMembers();

        until(() -> !logged("the handler was interrupted").isEmpty());
        rig.send(1, "b1");
        until(() -> rig.committed(1) == 1);
        release.countDown();
        until(() -> rig.committed(0) == 1 && listener.health().stalledHandlers().isEmpty());
    }

    @Test
    void shouldNotJoinAgainWhileAllWorkersHang() {
        rig.send(0, "a1");
        rig.listener().concurrency(1).start(hangingOnce());
        until(() -> rig.seen.size() == 1);

        rig.cluster.evictMembers();

        until(() -> !logged("the handler was interrupted").isEmpty());
        staysTrue(() -> rig.cluster.memberCount() == 0);
        until(() -> !logged("joins again only when a handler returns").isEmpty());
        release.countDown();
        until(() -> rig.committed(0) == 1);
    }

    @Test
    void shouldNotOverlapOrCommitAHandlerThatIgnoresItsTimeout() {
        rig.send(0, "a1", "a2");
        rig.listener().exactlyOnce().handlerTimeout(LIMIT).start(hangingOnce());
        until(() -> rig.seen.size() == 1);

        rig.clock.advance(LIMIT);

        until(() -> !logged("the handler was interrupted").isEmpty());
        staysTrue(() -> rig.seen.size() == 1);
        release.countDown();
        until(() -> rig.committed(0) == 2);
        assertThat(rig.cluster.transactions().committed("invoices")).containsExactly("a1 in call 2", "a2 in call 3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountATimeoutAsAFailedAttempt(boolean batches) {
        rig.send(0, "a1");
        rig.cluster.queues().offer("a1");

        Listener member = startBlocked(rig.listener().retry(Retry.none()), batches);
        startBlocked(rig.queue(), batches);

        assertThat(failureOf(member)).hasCauseInstanceOf(TimeoutException.class).hasMessageContaining("handlerTimeout");
        until(() -> rig.cluster.queues().with(AckOutcome.RELEASE).contains("a1"));
    }

    private Listener startBlocked(ListenerBuilder<String, String> builder, boolean batches) {
        builder.handlerTimeout(MOMENT);
        return batches
                ? builder.startBatches(10, (records, out) -> release.await())
                : builder.start((record, out) -> release.await());
    }

    /** Kotlin and Scala code can throw any {@code Throwable}. */
    @Test
    void shouldFailInsteadOfLosingAWorker() {
        rig.send(0, "a1");
        rig.cluster.queues().offer("a1");
        ListenerBuilder<String, Object> builder = rig.client
                .listener(Serdes.string(), (topic, bytes) -> throwUnchecked(new Throwable("a control flow")))
                .topics("orders");

        Listener member = builder.group("billing").start((record, out) -> {});
        Listener worker = builder.group("mail").queue().start((record, out) -> {});

        assertThat(failureOf(member)).hasMessageContaining("a control flow");
        assertThat(failureOf(worker)).hasMessageContaining("a control flow");
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> Object throwUnchecked(Throwable thrown) throws T {
        throw (T) thrown;
    }
}

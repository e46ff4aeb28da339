package io.thalweg.client;

import static io.thalweg.client.ListenerRig.failureOf;
import static io.thalweg.client.ListenerRig.until;
import static io.thalweg.proto.v1.AckOutcome.REJECT;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_FORBIDDEN;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_WRONG_GROUP_TYPE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.ListenerHealth.State;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeQueues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A listener's options become the settings of its queue, and none is ignored. */
final class QueueListenerSettingsTest {
    private final ListenerRig rig;
    private final FakeQueues queue;

    QueueListenerSettingsTest() throws Exception {
        rig = new ListenerRig();
        queue = rig.cluster.queues();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void shouldCreateTheGroupWithItsOptions() {
        Listener listener = rig.queue()
                .ordered(Ordering.NONE)
                .retry(Retry.backoff(3, Duration.ofSeconds(2)).maxDelay(Duration.ofSeconds(9)))
                .deadLetters("dead")
                .reset(OffsetReset.LATEST)
                .scheduled()
                .start(rig::note);

        until(() -> listener.health().state() == State.RUNNING);

        assertThat(queue.settings())
                .isEqualTo(Map.of(
                        "order", "none",
                        "schedule", "timestamp",
                        "share.auto.offset.reset", "latest",
                        "share.delivery.count.limit", "3",
                        "errors.deadletterqueue.topic.name", "dead",
                        "retry.backoff.ms", "2000",
                        "retry.backoff.max.ms", "9000"));
    }

    @Test
    void shouldCreateAQueueWhoseAttemptsOutlastAMinute() {
        rig.queue().deadLetters("dead").start(rig::note);

        until(() -> !queue.settings().isEmpty());

        assertThat(queue.settings()).containsEntry("share.delivery.count.limit", "11");
    }

    @Test
    void shouldAcceptAQueueWithTheFormerDefaultOfFiveAttempts() {
        queue.settings(Map.of(
                "order", "key",
                "share.delivery.count.limit", "5",
                "errors.deadletterqueue.topic.name", "dead",
                "retry.backoff.ms", "100",
                "retry.backoff.max.ms", "30000"));
        Retry partial = Retry.backoff(Duration.ofMillis(100)).unless(IllegalStateException.class);

        Listener plain = rig.queue().deadLetters("dead").start(rig::note);
        Listener withRetry = rig.queue().deadLetters("dead").retry(partial).start(rig::note);

        until(() ->
                plain.health().state() == State.RUNNING && withRetry.health().state() == State.RUNNING);
    }

    @Test
    void shouldNeverSetALimitAtWhichRecordsAreDropped() {
        rig.queue().retry(Retry.none()).start(rig::note);

        until(() -> !queue.settings().isEmpty());

        assertThat(queue.settings()).doesNotContainKey("share.delivery.count.limit");
    }

    @Test
    void shouldFollowAnOperatorInOptionsThatItDoesNotSet() {
        queue.settings(Map.of("order", "key", "retry.backoff.ms", "7", "errors.deadletterqueue.topic.name", "dead"));
        queue.offer("a1");

        rig.client
                .listener(Serdes.string(), (topic, bytes) -> Integer.parseInt("x"))
                .group("mail")
                .topics("orders")
                .queue()
                .start((record, out) -> {});

        until(() -> queue.with(REJECT).equals(List.of("a1")));
    }

    @Test
    void shouldFailAndNameTheSettingsThatDiffer() {
        queue.settings(Map.of("order", "none", "share.auto.offset.reset", "earliest"));
        queue.offer("a1");

        ThalwegException failure =
                failureOf(rig.queue().reset(OffsetReset.LATEST).start(rig::note));

        assertThat(failure.reason()).isEqualTo(ErrorReason.INVALID_CONFIG);
        assertThat(failure)
                .hasMessageContaining("order is 'none', but the listener's option ordered requires 'key'")
                .hasMessageContaining("share.auto.offset.reset is 'earliest'")
                .hasMessageContaining("thalweg queue alter");
        assertThat(rig.seen).isEmpty();
    }

    @Test
    void shouldCreateADeletedGroupWithItsOptions() {
        Listener listener = rig.queue().start(rig::note);
        until(() -> listener.health().state() == State.RUNNING);

        queue.settings(null);
        queue.offer("a1");

        until(() -> listener.health().handled() == 1);
        assertThat(queue.settings()).containsEntry("order", "key");
    }

    @Test
    void shouldFailOnTheNameOfAConsumerGroup() {
        queue.refuseCalls(ERROR_REASON_WRONG_GROUP_TYPE);

        assertThat(failureOf(rig.queue().start(rig::note)).reason()).isEqualTo(ErrorReason.WRONG_GROUP_TYPE);
    }

    @Test
    void shouldRejectOptionsThatAQueueCannotHonor() {
        Map<String, ListenerBuilder<String, String>> builders = Map.of(
                "BY_PARTITION", rig.queue().ordered(Ordering.BY_PARTITION),
                "exactlyOnce", rig.queue().exactlyOnce(),
                "reset(FAIL)", rig.queue().reset(OffsetReset.FAIL),
                "staticId", rig.queue().staticId("one"),
                "sessionTimeout", rig.queue().sessionTimeout(Duration.ofSeconds(10)),
                "commitInterval", rig.queue().commitInterval(Duration.ofMillis(200)),
                "Retry.forever", rig.queue().retry(Retry.backoff(40_000, Duration.ZERO)),
                "12 hours", rig.queue().retry(Retry.forever(Duration.ofDays(1))),
                "call queue()", rig.listener().scheduled());

        builders.forEach((named, builder) -> assertThatThrownBy(() -> builder.start(rig::note))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(named));
    }

    @Test
    void shouldReportAMissingTopicAndReadTheOthers() {
        queue.offer("a1");

        Listener listener = rig.queue().topics("orders", "refunds").start(rig::note);

        until(() -> listener.health().handled() == 1 && listener.health().state() == State.WAITING_FOR_TOPIC);
    }

    @Test
    void shouldStopWithoutAPermission() {
        Listener listener = rig.queue().start(rig::note);
        until(() -> listener.health().state() == State.RUNNING);

        queue.refuseCalls(ERROR_REASON_FORBIDDEN);

        assertThat(failureOf(listener).reason()).isEqualTo(ErrorReason.FORBIDDEN);
    }
}

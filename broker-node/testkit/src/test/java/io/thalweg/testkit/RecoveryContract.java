package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.FatalException;
import io.thalweg.client.api.PartitionsLostException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.RebalanceListener;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Fake and real consumers react alike when their thread ends, is stuck or is interrupted. */
@Timeout(120)
abstract class RecoveryContract {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final Duration MOMENT = Duration.ofMillis(20);

    private final String topic = "recovery-" + NAMES.incrementAndGet();
    private final TopicPartition partition = new TopicPartition(topic, 0);
    private final Set<TopicPartition> lost = new CopyOnWriteArraySet<>();

    /** Creates a topic with one partition and one record. */
    abstract void fill(String name);

    abstract Consumer<String, String> consumer(UnaryOperator<ConsumerBuilder<String, String>> settings);

    /** Advances the manual clock of the fakes. */
    abstract void letTimePass();

    Consumer<String, String> member(UnaryOperator<ConsumerBuilder<String, String>> settings) {
        Consumer<String, String> consumer = consumer(builder -> settings.apply(builder.group(topic)));
        consumer.subscribe(List.of(topic), new RebalanceListener() {
            @Override
            public void onLost(Set<TopicPartition> partitions) {
                lost.addAll(partitions);
            }
        });
        return consumer;
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(MOMENT)
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    private static void readTheRecord(Consumer<String, String> consumer) {
        until(() -> !consumer.poll(MOMENT).isEmpty());
    }

    Consumer<String, String> readOnThreadThatEnds(UnaryOperator<ConsumerBuilder<String, String>> settings)
            throws InterruptedException {
        fill(topic);
        Consumer<String, String> consumer = member(settings);
        Thread poller = new Thread(() -> readTheRecord(consumer));
        poller.start();
        poller.join();
        return consumer;
    }

    private void assertReplacedUntilItPolls(Consumer<String, String> stopped) {
        try (Consumer<String, String> healthy = member(settings -> settings)) {
            until(() -> {
                letTimePass();
                return !healthy.poll(MOMENT).isEmpty();
            });
            assertThatThrownBy(stopped::commit).isInstanceOf(PartitionsLostException.class);
        }
        readTheRecord(stopped);
        assertThat(lost).containsExactly(partition);
    }

    @Test
    void shouldHandOverThePartitionsOfAThreadThatHasEnded() throws Exception {
        assertReplacedUntilItPolls(readOnThreadThatEnds(settings -> settings));
    }

    @Test
    void shouldHandOverThePartitionsAfterTheMaxPollInterval() {
        fill(topic);
        Consumer<String, String> stuck = member(settings -> settings.maxPollInterval(Duration.ofSeconds(1)));
        readTheRecord(stuck);

        assertReplacedUntilItPolls(stuck);
    }

    @Test
    void shouldEndALoopThatIgnoresAnInterruptAndLetOthersCommit() {
        fill(topic);
        Consumer<String, String> consumer = member(settings -> settings);
        readTheRecord(consumer);

        Thread.currentThread().interrupt();
        try {
            assertThat(consumer.poll(Duration.ofHours(1))).isEmpty();
            assertThatThrownBy(() -> consumer.poll(Duration.ofHours(1)))
                    .isInstanceOfSatisfying(
                            FatalException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.INTERRUPTED));
            consumer.commitAsync().join();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(consumer.poll(MOMENT)).isEmpty();
        assertThat(consumer.committed(Set.of(partition))).containsKey(partition);
    }
}

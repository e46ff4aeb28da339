package io.thalweg.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class UntilEndTest {
    private static final long SECOND = 1_000_000_000L;
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private long position;
    private final Consumer<byte[], byte[]> consumer = consumer();
    private final UntilEnd end = new UntilEnd(
            Map.of(PARTITION, 10L),
            new GroupProgress(List.of(PARTITION), Position.earliest(), asked -> Map.of()),
            false,
            Duration.ofSeconds(5),
            0);

    /** Owns the partition and has read up to {@link #position}. */
    @SuppressWarnings("unchecked")
    private Consumer<byte[], byte[]> consumer() {
        return (Consumer<byte[], byte[]>) Proxy.newProxyInstance(
                UntilEndTest.class.getClassLoader(),
                new Class<?>[] {Consumer.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "tierErrors" -> Map.of();
                    case "assignment" -> Set.of(PARTITION);
                    case "position" -> position;
                    case "committed" -> Map.of();
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private boolean reachedAt(long second) {
        return end.reached(consumer, second * SECOND);
    }

    @Test
    void shouldEndWhereTheEndWas() {
        assertThat(reachedAt(1)).isFalse();
        position = 10;
        assertThat(reachedAt(2)).isTrue();
    }

    @Test
    void shouldWaitForAPartitionThatTheGroupHoldsBack() {
        var child = new TopicPartition("t", 1);
        var progress = new GroupProgress(List.of(PARTITION, child), Position.earliest(), _ -> Map.of());
        var afterSplit = new UntilEnd(Map.of(PARTITION, 10L, child, 3L), progress, true, Duration.ofSeconds(5), 0);
        position = 10;

        assertThat(afterSplit.reached(consumer, SECOND)).isFalse();
        assertThat(afterSplit.reached(consumer, 2 * SECOND)).isFalse();
    }

    @Test
    void shouldGiveUpWhenNothingMovesForTooLong() {
        for (int second = 1; second <= 6; second++) {
            assertThat(reachedAt(second)).isFalse();
        }
        assertThatThrownBy(() -> reachedAt(7)).hasMessageContaining("no records received for 5 s");
    }

    @Test
    void shouldNotTakeTheTimeThatItWasStoppedForSilence() {
        // given
        assertThat(reachedAt(1)).isFalse();

        // when, then: Ctrl-Z, and an hour later fg
        assertThat(reachedAt(3_600)).isFalse();
    }
}

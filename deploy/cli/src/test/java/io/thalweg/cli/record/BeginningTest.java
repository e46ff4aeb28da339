package io.thalweg.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BeginningTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private static ConsumerRecord<byte[], byte[]> record(TopicPartition partition, long offset, long timestamp) {
        return new ConsumerRecord<>(
                new RecordOrigin(partition, 1, timestamp), offset, timestamp, null, new byte[0], Headers.empty());
    }

    @Test
    void shouldHoldBackWhatComesBeforeAnOffsetBeyondTheEnd() {
        // given: partition 0 ends at 21, partition 1 at 150
        var beginning = new Beginning(
                Position.offset(100),
                Map.of(
                        FIRST, new ListedOffset(100, -1, 0, 21, 21),
                        SECOND, new ListedOffset(100, 5, 0, 150, 150)));

        // then
        assertThat(beginning.offsets()).isEqualTo(Map.of(FIRST, 21L, SECOND, 100L));
        assertThat(beginning.reached(record(FIRST, 21, 1))).isFalse();
        assertThat(beginning.reached(record(FIRST, 99, 1))).isFalse();
        assertThat(beginning.reached(record(SECOND, 100, 1))).isTrue();
        assertThat(beginning.reached(record(FIRST, 100, 1))).isTrue();
        assertThat(beginning.reached(record(FIRST, 101, 1))).isTrue();
    }

    @Test
    void shouldSayThatTheOffsetLiesBeyondTheEnd() {
        var beginning = new Beginning(Position.offset(100), Map.of(FIRST, new ListedOffset(100, -1, 0, 21, 21)));

        assertThat(beginning.note(true))
                .contains("offset 100 is beyond the end of partition 0, which is 21", "waiting for that offset");
        assertThat(beginning.note(false)).contains("which is 21").doesNotContain("waiting");
    }

    @Test
    void shouldWaitForATimeInTheFuture() {
        // given: no record is that late, so the position is the end
        var beginning = new Beginning(
                Position.time(Instant.ofEpochMilli(5_000)), Map.of(FIRST, new ListedOffset(21, -1, 0, 21, 21)));

        assertThat(beginning.note(true)).contains("no record has that timestamp or a later one");

        // then: what is older once it was reached is behind the position all the same
        assertThat(beginning.offsets()).isEqualTo(Map.of(FIRST, 21L));
        assertThat(beginning.reached(record(FIRST, 21, 4_999))).isFalse();
        assertThat(beginning.reached(record(FIRST, 22, 5_000))).isTrue();
        assertThat(beginning.reached(record(FIRST, 23, 4_999))).isTrue();
    }

    @Test
    void shouldBeginBehindWhatWasDeletedAndSaySo() {
        var beginning = new Beginning(Position.offset(3), Map.of(FIRST, new ListedOffset(3, -1, 50, 60, 60)));

        assertThat(beginning.offsets()).isEqualTo(Map.of(FIRST, 50L));
        assertThat(beginning.reached(record(FIRST, 50, 1))).isTrue();
        assertThat(beginning.note(true)).contains("partition 0 starts at offset 50");
    }
}

package io.thalweg.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TopicPartitionsTest {
    @Test
    void shouldTakeMinusOneForAll() {
        assertThat(TopicPartitions.select("t", -1, 2))
                .containsExactly(new TopicPartition("t", 0), new TopicPartition("t", 1));
        assertThat(TopicPartitions.select("t", 1, 2)).containsExactly(new TopicPartition("t", 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void shouldRefuseAPartitionThatIsNotThere(int partition) {
        assertThatThrownBy(() -> TopicPartitions.select("t", partition, 2))
                .hasMessage("topic t has no partition " + partition + ", only 0 to 1");
    }
}

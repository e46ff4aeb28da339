package io.thalweg.broker.kafka.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class ConsumerBytesTest {
    private static final Predicate<String> BUT_WAGES = Predicate.not("wages"::equals);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 1);
    private static final TopicPartition WAGES = new TopicPartition("wages", 2);

    @Test
    void shouldLeaveAHiddenTopicOutOfASubscription() {
        for (List<String> topics : List.of(List.of("orders", "wages"), List.of("orders"))) {
            byte[] bytes = Utils.toArray(ConsumerProtocol.serializeSubscription(
                    new Subscription(topics, UTF_8.encode("wages"), List.of(WAGES))));

            byte[] shown = ConsumerBytes.visibleSubscription(bytes, BUT_WAGES);

            assertThat(new String(shown, UTF_8)).doesNotContain("wages");
            assertThat(ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(shown))
                            .topics())
                    .containsExactly("orders");
            assertThat(ConsumerBytes.visibleSubscription(bytes, topic -> true)).isEqualTo(bytes);
        }
    }

    @Test
    void shouldLeaveAHiddenTopicOutOfAnAssignment() {
        byte[] bytes = Utils.toArray(
                ConsumerProtocol.serializeAssignment(new Assignment(List.of(ORDERS, WAGES), UTF_8.encode("wages"))));

        byte[] shown = ConsumerBytes.visibleAssignment(bytes, BUT_WAGES);

        assertThat(new String(shown, UTF_8)).doesNotContain("wages");
        assertThat(ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(shown))
                        .partitions())
                .containsExactly(ORDERS);
        assertThat(ConsumerBytes.visibleAssignment(bytes, topic -> true)).isEqualTo(bytes);
    }

    @Test
    void shouldShowNothingOfBytesThatCannotBeRead() {
        byte[] endless = ByteBuffer.allocate(6)
                .putShort((short) 0)
                .putInt(Integer.MAX_VALUE)
                .array();

        for (byte[] bytes : List.of(new byte[0], endless, "wages".getBytes(UTF_8))) {
            assertThat(ConsumerBytes.visibleSubscription(bytes, BUT_WAGES)).isEmpty();
            assertThat(ConsumerBytes.visibleAssignment(bytes, BUT_WAGES)).isEmpty();
        }
    }
}

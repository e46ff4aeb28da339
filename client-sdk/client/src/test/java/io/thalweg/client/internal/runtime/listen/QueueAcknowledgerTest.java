package io.thalweg.client.internal.runtime.listen;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.internal.runtime.port.LockedRecord;
import io.thalweg.client.internal.runtime.port.QueueAck;
import io.thalweg.client.internal.runtime.port.QueueAck.Outcome;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QueueAcknowledgerTest {
    private static final long MILLIS = 1_000_000;

    private static QueueAcknowledger.Pending pending(Outcome outcome, boolean repeated) {
        var origin = new RecordOrigin(new TopicPartition("orders", 0), -1, -1);
        var record = new ConsumerRecord<byte[], byte[]>(origin, 0, 0, null, null, Headers.empty());
        var delivery = new LockedRecord(record, 1, false, ByteBuffer.allocate(0), 30_000);
        return new QueueAcknowledger.Pending(
                new RecordLock(delivery, 0), new QueueAck(delivery, outcome, ""), repeated);
    }

    @ParameterizedTest
    @CsvSource({"ACCEPT,false,400", "ACCEPT,true,50", "RENEW,false,50", "RELEASE,false,50", "UNLOCK,false,50"})
    void shouldLetOnlyNewAcceptsWaitLonger(Outcome outcome, boolean repeated, long dueMillis) {
        var backlog = new QueueAcknowledger.Backlog(0);
        backlog.add(pending(outcome, repeated));
        backlog.add(pending(Outcome.ACCEPT, false));

        assertThat(backlog.isDue(dueMillis * MILLIS - 1, 400 * MILLIS)).isFalse();
        assertThat(backlog.isDue(dueMillis * MILLIS, 400 * MILLIS)).isTrue();
    }
}

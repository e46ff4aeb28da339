package io.thalweg.broker.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.KafkaLibrary;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.record.RedeliveryFilter;
import io.thalweg.broker.runtime.share.Acquired;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.record.TimestampType;
import thalweg.shaded.kafka.common.record.internal.MemoryRecords;

/** Kafka's own library reads what is sent. */
final class DeliveryTest {

    private static final BatchSeed SEED = new BatchSeed(1, 2, 3);
    private static final RedeliveryFilter FOR_MAIL = new RedeliveryFilter("mails", "mail");

    @Test
    void shouldSendSingleRecordsWithAllTheirFields() {
        ByteBuffer value = ByteBuffer.wrap(utf8("..value..")).position(2).limit(7);
        var full = new PlainRecord(ByteBuffer.wrap(utf8("key")), value, List.of(new RecordHeader("größe", value)), 900);
        Header[] headers = {kafkaHeader("größe", utf8("value"))};
        long far = 5_000_000_000L;

        Delivery delivery = deliver(
                1 << 20,
                new Acquired.Single(3, 1, full),
                new Acquired.Single(4, 1, PlainRecord.of(null, null, 800)),
                new Acquired.Single(5, 2, PlainRecord.of(new byte[0], new byte[0], 1_000)),
                new Acquired.Single(far, 2, full));

        assertThat(KafkaLibrary.read(bytes(delivery)))
                .containsExactly(
                        new KafkaLibrary.Placed(3, new SimpleRecord(900, utf8("key"), utf8("value"), headers)),
                        new KafkaLibrary.Placed(4, new SimpleRecord(800, (byte[]) null, null)),
                        new KafkaLibrary.Placed(5, new SimpleRecord(1_000, new byte[0], new byte[0])),
                        new KafkaLibrary.Placed(far, new SimpleRecord(900, utf8("key"), utf8("value"), headers)));
        assertThat(ranges(delivery)).containsExactly("3-4 x1", "5-5 x2", far + "-" + far + " x2");
        assertThat(value.position()).isEqualTo(2);
    }

    @Test
    void shouldKeepANullHeaderValueApartFromAnEmptyOne() {
        Header[] headers = {kafkaHeader("null", null), kafkaHeader("empty", new byte[0])};
        var sent = new SimpleRecord(900, utf8("key"), utf8("value"), headers);
        RecordBatch batch = KafkaLibrary.stored(KafkaLibrary.sent(Codec.NONE, List.of(sent)), SEED, 0);
        try (RecordWalk walk = RecordWalk.of(batch)) {
            assertThat(walk.next()).isTrue();

            assertThat(KafkaLibrary.read(bytes(deliver(1, new Acquired.Single(0, 1, walk.toView())))))
                    .containsExactly(new KafkaLibrary.Placed(0, sent));
        }
    }

    @Test
    void shouldKeepTheAppendTimeOfEachSingleRecord() {
        List<Acquired.Part> parts = List.of(
                new Acquired.Single(0, 1, PlainRecord.of(null, null, 800)),
                new Acquired.Single(1, 1, PlainRecord.of(null, null, 900)));

        ByteBuffer sent = bytes(Delivery.of(ScriptedLeader.acquired(parts), "m", FOR_MAIL, 1 << 20, true));

        assertThat(KafkaLibrary.read(sent))
                .map(each -> each.content().timestamp())
                .containsExactly(800L, 900L);
        assertThat(MemoryRecords.readableRecords(sent).batches())
                .allMatch(batch -> batch.timestampType() == TimestampType.LOG_APPEND_TIME);
    }

    @Test
    void shouldSendAWholeKafkaBatchAsStored() {
        RecordBatch batch = KafkaLibrary.stored(KafkaLibrary.sent(Codec.GZIP, KafkaLibrary.records(3, 100)), SEED, 10);

        Delivery delivery = deliver(1, new Acquired.WholeBatch(batch, 1));

        assertThat(bytes(delivery)).isEqualTo(KafkaLibrary.fetched(batch));
        assertThat(ranges(delivery)).containsExactly("10-12 x1");
    }

    @Test
    void shouldUnlockAndNotListWhatItDoesNotConvert() {
        Delivery delivery =
                deliver(2_500, new Acquired.WholeBatch(nativeBatch(0), 1), new Acquired.WholeBatch(nativeBatch(5), 1));

        List<Long> sent = KafkaLibrary.read(bytes(delivery)).stream()
                .map(KafkaLibrary.Placed::offset)
                .toList();

        assertThat(sent).containsExactly(0L, 1L, 5L);
        assertThat(ranges(delivery)).containsExactly("0-1 x1", "5-5 x1");
        assertThat(delivery.unsent()).map(ScriptedLeader::text).containsExactly("UNLOCK 2-4", "UNLOCK 6-9");
    }

    @Test
    void shouldAcceptAndNotSendTheRedeliveriesOfOtherGroups() {
        var builder = new BatchBuilder(SEED).codec(Codec.GZIP);
        Stream.of("mails/audit", "mails/mail", "mails/mail2", "other/audit", "mails/audit")
                .forEach(target -> builder.add(redelivery(target)));
        RecordBatch batch = builder.build();
        batch.stamp(0, 12, 7);

        Delivery delivery = deliver(
                1 << 20,
                new Acquired.WholeBatch(batch, 1),
                new Acquired.Single(5, 1, redelivery("mails/audit")),
                new Acquired.Single(6, 1, redelivery("mails/mail")));

        assertThat(KafkaLibrary.read(bytes(delivery)))
                .map(KafkaLibrary.Placed::offset)
                .containsExactly(1L, 3L, 6L);
        assertThat(ranges(delivery)).containsExactly("1-1 x1", "3-3 x1", "6-6 x1");
        assertThat(delivery.unsent())
                .map(ScriptedLeader::text)
                .containsExactly("ACCEPT 0-0", "ACCEPT 2-2", "ACCEPT 4-4", "ACCEPT 5-5");
        assertThat(delivery.hasDamage()).isFalse();
    }

    private static PlainRecord redelivery(String target) {
        var header = new RecordHeader(RedeliveryFilter.HEADER, ByteBuffer.wrap(utf8(target)));
        return new PlainRecord(null, null, List.of(header), 5);
    }

    private static RecordBatch nativeBatch(long offset) {
        var builder = new BatchBuilder(SEED).codec(Codec.GZIP);
        while (builder.recordCount() < 5) {
            builder.add(new byte[1], new byte[1_000], 5);
        }
        RecordBatch batch = builder.build();
        batch.stamp(offset, 12, 7);
        return batch;
    }

    private static Delivery deliver(int maxBytes, Acquired.Part... parts) {
        return Delivery.of(ScriptedLeader.acquired(List.of(parts)), "m", FOR_MAIL, maxBytes, false);
    }

    private static ByteBuffer bytes(Delivery delivery) {
        ByteBuffer all = ByteBuffer.allocate(delivery.buffers().sizeInBytes());
        delivery.buffers().pieces().forEach(piece -> all.put(piece.duplicate()));
        return all.flip();
    }

    private static List<String> ranges(Delivery delivery) {
        return delivery.ranges().stream()
                .map(range -> range.firstOffset() + "-" + range.lastOffset() + " x" + range.deliveryCount())
                .toList();
    }

    private static Header kafkaHeader(String name, byte @Nullable [] value) {
        return new org.apache.kafka.common.header.internals.RecordHeader(name, value);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

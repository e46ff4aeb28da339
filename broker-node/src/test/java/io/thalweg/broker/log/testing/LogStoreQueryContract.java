package io.thalweg.broker.log.testing;

import static io.thalweg.broker.log.testing.LogStoreContract.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.DoubtedClock;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What every log store answers about times, sizes and derived tables. */
public interface LogStoreQueryContract {
    LogStore store();

    @Test
    default void shouldFindOffsetsByCreateTime() {
        TestLog log = TestLog.created(store());
        log.appendAt(2, 1000);
        log.appendAt(2, 3000);
        log.appendAt(2, 2000);

        LogId id = log.id();
        assertThat(store().offsetForTime(id, 0, 6)).isZero();
        assertThat(store().offsetForTime(id, 1001, 6)).isEqualTo(2);
        assertThat(store().offsetForTime(id, 3000, 6)).isEqualTo(2);
        assertThat(store().offsetForTime(id, 3001, 6)).isEqualTo(6);
        assertThat(store().offsetForTime(id, 1001, 2)).isEqualTo(2);
        assertThat(store().offsetForTime(new LogId(404), 0, 6)).isEqualTo(6);
        log.state(4, 6, 6);
        assertThat(store().offsetForTime(id, 0, 6)).isEqualTo(4);
    }

    @Test
    default void shouldNotReadWithheldBatchesForClients() {
        TestLog log = TestLog.created(store());
        int length = log.append(2).length();
        log.appendPart();
        log.appendPart();
        log.append(2);

        LogSlice before = store().readForClients(log.id(), 1, 6, 1 << 20, ByteBuffer::allocate);
        LogSlice parts = store().readForClients(log.id(), 2, 6, 1, bytes -> {
            throw new AssertionError("asks for " + bytes + " bytes");
        });

        assertThat(before.nextOffset()).isEqualTo(2);
        assertThat(before.batches().remaining()).isEqualTo(length);
        assertThat(parts).isEqualTo(LogSlice.withheld(2, 4));
        assertThat(store().readForClients(log.id(), 2, 3, 1, ByteBuffer::allocate))
                .isEqualTo(LogSlice.withheld(2, 3));
        assertThat(store().readForClients(log.id(), 4, 6, 1, ByteBuffer::allocate)
                        .nextOffset())
                .isEqualTo(6);
        assertThat(store().read(log.id(), 0, 6, 1 << 20).nextOffset()).isEqualTo(6);
    }

    @Test
    default void shouldOutlineBatchesFromTheLogStart() {
        TestLog log = TestLog.created(store());
        log.appendAt(2, 1000);
        int length = log.appendAt(2, 2000).length();
        log.appendPart();
        log.appendAt(2, 3000);
        log.state(2, 7, 7);
        List<BatchOutline> seen = new ArrayList<>();

        store().outline(log.id(), 0, 6, seen::add);

        assertThat(seen).extracting(BatchOutline::withheld).containsExactly(false, true);
        assertThat(seen.get(0)).isEqualTo(new BatchOutline(2, 4, length, 2000, 2000, false));
    }

    @Test
    default void shouldSayWhereRetentionByTimeBegins() {
        TestLog log = TestLog.created(store());
        log.appendAt(2, 1000);
        log.appendAt(2, 2000);
        log.appendAt(2, 3000);

        LogId id = log.id();
        assertThat(store().retentionStart(id, appendedBefore(1000), 6)).isZero();
        assertThat(store().retentionStart(id, appendedBefore(1001), 6)).isEqualTo(2);
        assertThat(store().retentionStart(id, appendedBefore(9000), 6)).isEqualTo(6);
        assertThat(store().retentionStart(id, appendedBefore(9000), 4)).isEqualTo(4);
    }

    @Test
    default void shouldTakeABatchFromTheFutureForAsOldAsWhatFollowsIt() {
        TestLog log = TestLog.created(store());
        log.appendAt(2, 1000);
        log.appendAt(2, 90_000);
        LogId id = log.id();
        assertThat(store().retentionStart(id, appendedBefore(1001), 4)).isEqualTo(2);

        log.appendAt(2, 2000);
        log.appendAt(2, 3000);

        assertThat(store().retentionStart(id, appendedBefore(2000), 8)).isEqualTo(2);
        assertThat(store().retentionStart(id, appendedBefore(2001), 8)).isEqualTo(6);
    }

    @Test
    default void shouldRememberTheTimeThatItIsTold() {
        TestLog.created(store()).appendAt(2, 3000);
        assertThat(store().knownTimeMillis()).isZero();
        assertThat(store().doubtedClock()).isEqualTo(DoubtedClock.NONE);

        store().noteTime(2600);
        store().noteDoubt(new DoubtedClock(9000, 70));

        assertThat(store().knownTimeMillis()).isEqualTo(2600);
        assertThat(store().doubtedClock()).isEqualTo(new DoubtedClock(9000, 70));
    }

    private static RetentionLimits appendedBefore(long millis) {
        return new RetentionLimits(millis, 10_000, Long.MAX_VALUE);
    }

    @Test
    default void shouldSayWhereRetentionBySizeBegins() {
        TestLog log = TestLog.created(store());
        int length = log.append(1).length();
        log.append(1);
        log.append(1);

        LogId id = log.id();
        assertThat(store().sizeBytes(id)).isEqualTo(3L * length);
        assertThat(store().retentionStart(id, RetentionLimits.bySize(3L * length), 3))
                .isZero();
        assertThat(store().retentionStart(id, RetentionLimits.bySize(2L * length), 3))
                .isEqualTo(1);
        assertThat(store().retentionStart(id, RetentionLimits.bySize(2L * length - 1), 3))
                .isEqualTo(1);
        assertThat(store().retentionStart(id, RetentionLimits.bySize(length), 3))
                .isEqualTo(2);
        assertThat(store().retentionStart(id, RetentionLimits.bySize(0), 3)).isEqualTo(3);
        log.state(1, 3, 3);
        assertThat(store().sizeBytes(id)).isEqualTo(2L * length);
        assertThat(store().retentionStart(id, RetentionLimits.bySize(2L * length), 3))
                .isEqualTo(1);
    }

    @Test
    default void shouldCountTheBytesFromTheLogStartToAnOffset() {
        TestLog log = TestLog.created(store());
        log.append(2);
        long second = log.append(3).length();
        long third = log.append(2).length();
        log.state(2, 7, 7);

        assertThat(LongStream.of(0, 2, 4, 5, 6, 7, 9).map(offset -> store().bytesBelow(log.id(), offset)))
                .containsExactly(0L, 0L, 0L, second, second, second + third, second + third);
        assertThat(store().bytesBelow(new LogId(404), 1)).isZero();
    }

    @Test
    default void shouldScanRowsByPrefixInOrder() {
        TestLog log = TestLog.created(store());
        LogId id = log.id();
        store().write(new LogChanges()
                .put(id, (byte) 1, key("ab"), key("2"))
                .put(id, (byte) 1, key("a"), key("1"))
                .put(id, (byte) 1, key("b"), key("4"))
                .put(id, (byte) 1, new byte[] {(byte) 0xFF}, key("5"))
                .put(id, (byte) 2, key("a"), key("other table"))
                .put(id, (byte) 1, key("ac"), key("3")));

        assertThat(rows(id, "")).containsExactly("1", "2", "3", "4", "5");
        assertThat(rows(id, "a")).containsExactly("1", "2", "3");
        assertThat(rows(id, "ab")).containsExactly("2");
        assertThat(rows(new LogId(404), "")).isEmpty();
        List<String> fromKey = new ArrayList<>();
        store().scan(
                        id,
                        (byte) 1,
                        key("a"),
                        key("aa"),
                        (key, value) -> fromKey.add(new String(value, StandardCharsets.UTF_8)));
        assertThat(fromKey).containsExactly("2", "3");
        store().write(new LogChanges().remove(id, (byte) 1, key("ab")).put(id, (byte) 1, key("a"), key("new")));
        assertThat(rows(id, "a")).containsExactly("new", "3");
        assertThat(store().value(id, (byte) 1, key("ab"))).isNull();
    }

    @Test
    default void shouldStopScanningWhenTheVisitorHasEnough() {
        TestLog log = TestLog.created(store());
        store().write(new LogChanges()
                .put(log.id(), (byte) 1, key("a"), key("1"))
                .put(log.id(), (byte) 1, key("b"), key("2")));
        List<String> seen = new ArrayList<>();

        store().scan(log.id(), (byte) 1, new byte[0], (key, value) -> {
            seen.add(new String(key, StandardCharsets.UTF_8));
            return false;
        });

        assertThat(seen).containsExactly("a");
    }

    private List<String> rows(LogId log, String prefix) {
        List<String> values = new ArrayList<>();
        store().scan(log, (byte) 1, key(prefix), (key, value) -> values.add(new String(value, StandardCharsets.UTF_8)));
        return values;
    }
}

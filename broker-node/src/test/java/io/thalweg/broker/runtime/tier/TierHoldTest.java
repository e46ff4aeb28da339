package io.thalweg.broker.runtime.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.runtime.retention.ReaderHolds;
import io.thalweg.broker.runtime.retention.ReaderReport;
import io.thalweg.broker.runtime.retention.ReaderReport.Floors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Segments have ten records, all of which are older than the retention of a day. */
final class TierHoldTest {
    private static final long NONE = ReaderReport.NO_READER;

    private final TieredBroker broker = new TieredBroker(
            1,
            Map.of("retention.ms", "86400000", "default.retention.ms", "86400000", "local.retention.ms", "0"),
            Duration.ofHours(1));
    private final TieredBroker.Led log = broker.partitions.getFirst();

    @BeforeEach
    void uploadAndAge() {
        broker.holds.connect(_ -> new CompletableFuture<>(), true);
        log.append(50);
        broker.run(20);
        assertThat(log.root().endOffset()).isEqualTo(50);
        broker.nowMillis += Duration.ofDays(2).toMillis();
    }

    @Test
    void shouldKeepTheSegmentsThatAReaderOrASilentCoordinatorMayNeed() {
        broker.run(10);
        assertThat(log.partition().trimmedTo()).isZero();

        report(new Floors(25, 25, NONE));
        assertThat(log.partition().trimmedTo()).isEqualTo(20);

        report(Floors.NONE);
        assertThat(log.partition().trimmedTo()).isEqualTo(50);
    }

    @Test
    void shouldApplyTheTopicsOwnSizeLimitAndCountTheLoss() {
        report(new Floors(5, 5, NONE));

        broker.alter(Map.of("retention.bytes", "" + 20 * TieredBroker.BATCH_BYTES));
        report(new Floors(5, 5, NONE));
        report(new Floors(5, 5, NONE));

        assertThat(log.partition().trimmedTo()).isEqualTo(30);
        assertThat(log.partition().deliberateTrim()).isZero();
        assertThat(broker.holds.lostRecords()).isEqualTo(25);
    }

    @Test
    void shouldWaitForTheDeadLettersOfAnAbandonedQueue() {
        var letters = new CompletableFuture<Long>();
        broker.holds.beforeYield((_, end) -> letters.thenApply(_ -> end));

        report(new Floors(NONE, NONE, 15));
        assertThat(log.partition().trimmedTo()).isEqualTo(10);

        letters.complete(0L);
        broker.run(20);
        assertThat(log.partition().trimmedTo()).isEqualTo(50);
    }

    @Test
    void shouldLetTheTopicsOwnLimitWaitForDeadLetters() {
        var letters = new CompletableFuture<Long>();
        broker.holds.beforeYield((_, end) -> letters.thenApply(_ -> end));
        report(new Floors(15, NONE, 15));

        broker.alter(Map.of("retention.ms", "1h"));
        report(new Floors(15, NONE, 15));
        assertThat(log.partition().trimmedTo()).isEqualTo(10);

        letters.complete(0L);
        broker.run(20);
        assertThat(log.partition().trimmedTo()).isEqualTo(50);
    }

    private void report(Floors floors) {
        var led = new ReaderHolds.Led(
                log.partition(),
                "orders-0",
                log.partition().trimmedTo(),
                log.partition().deliberateTrim());
        var _ = broker.holds.ask(List.of(led), broker.nowMillis);
        broker.holds.accept(new ReaderReport(Map.of(log.id(), floors), List.of(), Map.of()), broker.nowMillis);
        broker.run(10);
    }
}

package io.thalweg.broker.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.compaction.LayoutTracker;
import io.thalweg.broker.log.QuarantinedPart;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.log.testing.MemoryQuarantine;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.view.RecoveredLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A previous log of ten batches, some of them damaged. */
final class QuarantineSalvageTest implements QuarantineCopy.Listener {
    private final MemoryLogStore store = new MemoryLogStore();
    private final MemoryQuarantine quarantine = new MemoryQuarantine();
    private final List<String> outcomes = new ArrayList<>();

    @BeforeEach
    void damage() {
        store.recover();
        TestLog log = TestLog.created(store);
        for (int batch = 0; batch < 10; batch++) {
            log.append(1);
        }
        log.state(0, 10, 10);
        List.of(0, 4, 5, 9).forEach(offset -> store.corrupt(TestLog.ID, offset));
    }

    @Test
    void shouldCopyEveryReadableBatchOnce() {
        salvage();
        salvage();

        assertThat(quarantine.parts())
                .flatMap(quarantine::batches)
                .map(RecordBatch::baseOffset)
                .containsExactly(1L, 2L, 3L, 6L, 7L, 8L);
        assertThat(outcomes).containsExactly("copied", "copied");
    }

    @Test
    void shouldAskForARetryIfTheDiskIsFull() {
        quarantine.full(true);

        salvage();

        assertThat(outcomes).containsExactly("retry");
    }

    @Test
    void shouldNotMistakeTheLogForAnEmptyOneAfterARestart() {
        RecoveredLog previous =
                RecoveredLogReader.ofPrevious(store, store.recover().get(0));
        new LayoutTracker(store, TestLog.ID).recover(0, previous.highWatermark(), previous.epochs());

        assertThat(previous.logEnd()).isEqualTo(10);
    }

    private void salvage() {
        ArrayDeque<Runnable> steps = new ArrayDeque<>();
        var source = new QuarantineCopy.Source(store, TestLog.ID, quarantine, steps::add);
        new QuarantineSalvage(source, new QuarantinedPart("table", TestLog.SEED, 0, 10, 5), this).proceed();
        for (int step = 0; step < 1_000 && !steps.isEmpty(); step++) {
            steps.remove().run();
        }
    }

    @Override
    public void copied(long bytes) {
        outcomes.add("copied");
    }

    @Override
    public void failed(String cause, boolean damaged) {
        outcomes.add(damaged ? "damaged" : "retry");
    }
}

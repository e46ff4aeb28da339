package io.thalweg.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class TargetLogTest {
    @Test
    void shouldContinueIfRetentionHasReplacedTheLastCopiedBatchWithAGap() {
        var source = new MemoryLog();
        var target = new MemoryLog();
        var copy = new TargetLog(
                target,
                MemoryLog.NAME,
                MemoryLog.NAME.topicId(),
                Checkpoint.first("source"),
                false,
                new TransferSizes(() -> 0));
        source.produce(2);
        copy.write(source.read(MemoryLog.NAME, 0, -1));
        var merged = new MemoryLog();
        merged.clean(10);
        merged.produce(1);

        copy.write(merged.read(MemoryLog.NAME, 0, -1));

        assertThat(target.records()).hasSize(3).containsAllEntriesOf(merged.records());
    }

    @Test
    void shouldNotShiftWhereThatIsNotAllowed() {
        var source = new MemoryLog();
        var target = new MemoryLog();
        source.produce(1);
        target.elect();
        var exact = new TargetLog(
                target,
                MemoryLog.NAME,
                MemoryLog.NAME.topicId(),
                Checkpoint.first("source"),
                false,
                new TransferSizes(() -> 0));

        assertThatThrownBy(() -> exact.write(source.read(MemoryLog.NAME, 0, -1)))
                .hasMessageContaining("used offset 1");
        assertThat(target.records()).isEmpty();
    }
}

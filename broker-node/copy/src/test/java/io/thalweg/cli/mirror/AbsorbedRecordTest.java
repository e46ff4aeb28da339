package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.MemoryLog;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.mirror.staging.StagedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The mirror of a parent whose last record a cleaning has replaced with a gap. */
final class AbsorbedRecordTest {
    private final MemoryLog source = new MemoryLog();
    private final MemoryLog target = new MemoryLog();
    private final List<String> losses = new ArrayList<>();
    private long now = 1_000_000;

    @Test
    void shouldReportTombstonesThatOnlyTheGapFollows() {
        source.produce(1);
        Checkpoint saved = mirror(Checkpoint.first("source"));
        source.produce(1);
        source.produce(1);
        source.compactAway(2);
        source.absorbLast();
        now += 9_000;

        mirror(saved);

        assertThat(losses).singleElement().asString().contains("tombstones");
    }

    @Test
    void shouldContinueIfTheGapReplacesTheLastCopiedRecord() {
        source.produce(1);
        Checkpoint saved = mirror(Checkpoint.first("source"));
        source.absorbLast();
        source.produce(1);

        mirror(saved);

        assertThat(target.records()).containsOnlyKeys(1L, 2L);
        assertThat(losses).isEmpty();
    }

    private Checkpoint mirror(Checkpoint from) {
        var sizes = new TransferSizes(() -> 0);
        var copy = new TargetLog(target, MemoryLog.NAME, MemoryLog.NAME.topicId(), from, true, sizes);
        var settings = Map.of("cleanup.policy", "compact", "delete.retention.ms", "1000");
        var topic = new TopicShape("orders", MemoryLog.NAME.topicId(), 1, 1, settings);
        var rules = new MirroredLog.Rules(
                new LossReport(true, losses::add), true, () -> now, _ -> {}, sizes, false, _ -> {});
        var hidden = new SimulatedLogs(() -> {});
        var log = new MirroredLog(source, topic, 0, copy, new StagedLog(hidden, hidden, copy), rules);
        var cut = source.cut(1, now);
        StepResult result = log.copy(cut);
        for (int step = 0; step < 100 && result != StepResult.DONE; step++) {
            result = result == StepResult.STAGED ? log.publish() : log.copy(cut);
        }
        assertThat(result).isEqualTo(StepResult.DONE);
        return copy.checkpoint();
    }
}

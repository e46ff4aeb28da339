package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.Cut;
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

/** A scheduled job at offset 1 holds the log start of the source. */
final class ExpiryBehindJobTest {
    private final MemoryLog source = new MemoryLog();
    private final MemoryLog target = new MemoryLog();
    private final List<String> losses = new ArrayList<>();
    private final TransferSizes sizes = new TransferSizes(() -> 0);
    private final SimulatedLogs hidden = new SimulatedLogs(() -> {});
    private final TargetLog copy =
            new TargetLog(target, MemoryLog.NAME, MemoryLog.NAME.topicId(), Checkpoint.first("source"), true, sizes);
    private final MirroredLog log = new MirroredLog(
            source,
            new TopicShape("orders", MemoryLog.NAME.topicId(), 1, 1, Map.of()),
            0,
            copy,
            new StagedLog(hidden, hidden, copy),
            new MirroredLog.Rules(
                    new LossReport(true, losses::add), true, () -> 1, note -> {}, sizes, false, count -> {}));
    private long cuts;

    @Test
    void shouldReportRecordsThatHaveExpiredBehindAJob() {
        source.produce(1);
        finish();
        source.produce(5);
        source.expireFrom(2);
        source.produce(1);

        finish();

        assertThat(losses).singleElement().asString().contains("offsets 2 to 6");
        assertThat(target.records()).containsOnlyKeys(1L, 7L);
    }

    @Test
    void shouldNotReportWhatHadExpiredBehindAJobBeforeTheFirstCopy() {
        source.produce(1);
        source.produce(5);
        source.expireFrom(2);
        source.produce(1);

        finish();

        assertThat(losses).isEmpty();
        assertThat(target.records()).containsOnlyKeys(1L, 7L);
    }

    private void finish() {
        Cut cut = source.cut(++cuts, 1);
        for (StepResult result = log.copy(cut); result != StepResult.DONE; result = log.copy(cut)) {
            cut = result == StepResult.OUTDATED ? source.cut(++cuts, 1) : cut;
        }
    }
}

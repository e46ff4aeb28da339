package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.mirror.staging.CutLedger;
import io.thalweg.cli.mirror.staging.CutRegister;
import io.thalweg.cli.mirror.staging.StagedLog;
import io.thalweg.cli.mirror.staging.StoredCut;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The cases of the ledger and the staging that the simulation lacks. */
final class StagingTest {
    private static final LogName LOG = SimulatedLogs.name("orders", 0);

    private final SimulatedLogs target = new SimulatedLogs(() -> {});
    private final SimulatedLogs source = new SimulatedLogs(() -> {}) {
        @Override
        public SourceRead readSource(LogName log, long offset, long epochBefore, int maxBytes) {
            return new SourceRead(
                    read(log, offset, -1).stream()
                            .map(batch -> new SourceBatch(batch, 1, 1))
                            .toList(),
                    0);
        }
    };
    private long cuts;

    @Test
    void shouldKeepTheCutsOfOtherTopicsWhenAMirrorIsDivided() {
        commit(ReaderPositions.NONE, "a", "b");
        commit(ReaderPositions.NONE, "c");
        commit(ReaderPositions.NONE, "a");

        assertThat(stored())
                .extracting(cut -> cut.topics() + " " + cut.timeMillis())
                .containsExactly("[b] 1", "[c] 2", "[a] 3");
    }

    @Test
    void shouldStoreLargePositionsAndIgnoreAPartOfThem() {
        byte[] noise = new byte[600_000];
        new Random(1).nextBytes(noise);
        var state = new QueueState(3, 9, 2, Base64.getEncoder().encodeToString(noise));
        var positions = new ReaderPositions(
                Map.of("billing", Map.of(LOG.partition(), new CommittedOffset(7, 4, "note"))),
                Map.of(
                        "jobs",
                        new QueueCopy(
                                Map.of("order", "key"), Map.of(LOG.partition(), 3L), Map.of(LOG.partition(), state))),
                GroupSettings.NONE);
        commit(positions, "orders");
        commit(positions, "orders");
        SimulatedLogs.Partition register = target.partition(SimulatedLogs.name("cuts", 0));
        assertThat(register.end)
                .as("an announcement, and two cuts of two parts")
                .isEqualTo(5);
        register.batches.remove(register.end--);

        assertThat(stored()).extracting(StoredCut::timeMillis).containsExactly(1L);
        commit(positions, "orders");
        assertThat(stored()).extracting(StoredCut::positions).containsExactly(positions);
    }

    @Test
    void shouldNoticeThatARecoveryReplacedAStagedRecord() {
        produce(1);
        stage();
        source.partition(LOG).end = 0;
        produce(2);

        assertThatThrownBy(this::stage).hasMessageContaining("recovery");
    }

    @Test
    void shouldPublishAStagedRecordThatTheSourceHasDeletedSince() {
        produce(1);
        stage();
        source.trim(Map.of(LOG, 1L));
        produce(2);

        assertThat(stage().publish()).isEqualTo(StepResult.DONE);
        assertThat(target.partition(LOG).records())
                .extracting(StoredBatch::appendTime)
                .containsExactly(1L, 2L);
    }

    @Test
    void shouldNotPublishGapsForStagedRecordsThatAreLost() {
        produce(1);
        MirroredLog log = stage();
        target.trim(Map.of(SimulatedLogs.name("staged." + LOG.topicId(), 0), 1L));

        assertThatThrownBy(log::publish).hasMessageContaining("lost staged records");
    }

    @Test
    void shouldAcceptAPurgeOnlyInARepartitionTopicAndWithALaterCut() {
        assertThat(copyAfterPurge("counts-repartition")).isEqualTo(StepResult.OUTDATED);
        assertThatThrownBy(() -> copyAfterPurge("orders")).hasMessageContaining("deleted offsets 1 to 4");
    }

    private StepResult copyAfterPurge(String topic) {
        LogName log = SimulatedLogs.name(topic, 0);
        target.partition(log).add(1, 1, false, 0, ByteBuffer.allocate(1));
        source.partition(log).fill(5);
        source.trim(Map.of(log, 5L));
        var decided = new ClusterCut(0, Map.of(), Map.of(log, new ClusterCut.Log(0, 3, 3, 1)), Map.of(), Map.of());
        return newRun(log).copy(Cut.request(1, 1).with(ReaderPositions.NONE, decided));
    }

    private void produce(long appendTime) {
        source.partition(LOG).add(1, appendTime, false, -1, ByteBuffer.allocate(1));
    }

    /** A new run stages everything. */
    private MirroredLog stage() {
        MirroredLog log = newRun(LOG);
        SimulatedLogs.Partition ends = source.partition(LOG);
        var decided = new ClusterCut(
                0, Map.of(), Map.of(LOG, new ClusterCut.Log(ends.start, ends.end, ends.end, 1)), Map.of(), Map.of());
        assertThat(log.copy(Cut.request(1, 1).with(ReaderPositions.NONE, decided)))
                .isEqualTo(StepResult.STAGED);
        return log;
    }

    private MirroredLog newRun(LogName name) {
        TargetLog copy = copy(name);
        var rules = new MirroredLog.Rules(
                new LossReport(false, note -> {}),
                true,
                () -> 1,
                note -> {},
                new TransferSizes(() -> 0),
                true,
                count -> {});
        var topic = new TopicShape(name.partition().topic(), name.topicId(), 1, 1, Map.of("retention.ms", "-1"));
        return new MirroredLog(source, topic, 0, copy, new StagedLog(target, target, copy), rules);
    }

    private TargetLog copy(LogName log) {
        return new TargetLog(target, log, log.topicId(), Checkpoint.first("source"), true, new TransferSizes(() -> 0));
    }

    /** A new run commits one cut, whose time is its number. */
    private void commit(ReaderPositions positions, String... topics) {
        Map<TopicPartition, TargetLog> copies = new HashMap<>();
        Map<LogName, LogCut> logs = new HashMap<>();
        for (String topic : topics) {
            LogName log = SimulatedLogs.name(topic, 0);
            copies.put(log.partition(), copy(log));
            logs.put(log, LogCut.upTo(0));
        }
        var ledger = new CutLedger(
                new CutRegister(target, target, () -> 1),
                target,
                copies,
                List.of(topics)::contains,
                new CopyReport(note -> {}, true),
                ++cuts);
        Cut cut = ledger.begin(() -> Optional.of(Cut.request(1, cuts))).orElseThrow();
        assertThat(ledger.commit(cut.with(positions, null).reached(logs), before -> {}))
                .isTrue();
    }

    private List<StoredCut> stored() {
        return new CutRegister(target, target, () -> 1).known().cuts();
    }
}

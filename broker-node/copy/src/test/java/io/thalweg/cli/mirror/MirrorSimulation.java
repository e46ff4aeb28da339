package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.cli.mirror.staging.CutRegister;
import io.thalweg.cli.mirror.staging.Promotion;
import io.thalweg.cli.mirror.staging.StoredCut;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A source, a target and mirrors on one thread. Before and after the effect of any call, the producers may work, other
 * steps may run, the call may fail, or its process may die. The fence is not simulated, so mirrors keep writing during
 * a promotion.
 */
final class MirrorSimulation implements Promotion.Standby {
    final Random random;
    final SimulatedSource source;
    final SimulatedLogs target = new SimulatedLogs(this::trouble);
    final SimulatedReader reader = new SimulatedReader(target);
    final Map<LogName, Checkpoint> checkpoints = new HashMap<>();
    final List<SimulatedMirror> mirrors = new ArrayList<>();

    /** The phases and results that have occurred. */
    final Set<String> seen = new TreeSet<>();

    boolean faults;
    boolean producing = true;
    boolean sourceLost;

    /** Whether other steps may run during a call. A process that dies then still completes that call. */
    boolean overlapping = true;

    boolean rolledBack;

    /** The logs whose copies may lack output, because the source has deleted it. */
    final Set<LogName> unchecked = new HashSet<>();

    private long now = 1;
    private long placed = -1;
    private long committed = -1;
    private int depth;

    MirrorSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        source = new SimulatedSource(random, () -> {
            trouble();
            if (sourceLost) {
                throw ThalwegException.of(ErrorReason.CONNECTION_LOST, "the source is lost");
            }
        });
    }

    long now() {
        return now;
    }

    /** The number of the source's commits that the target's group calls done. */
    long placed() {
        return placed;
    }

    CutRegister register() {
        return new CutRegister(target, target, this::now);
    }

    void start(CopyMode mode) {
        mirrors.add(new SimulatedMirror(this, mode));
    }

    void run(long millis) {
        for (long end = now + millis; now < end; ) {
            long elapsed = step() ? 5 : 50;
            now += elapsed;
            if (producing && random.nextInt(70) < elapsed) {
                source.work();
            }
        }
    }

    private boolean step() {
        if (mirrors.isEmpty()) {
            return false;
        }
        SimulatedMirror mirror = mirrors.get(random.nextInt(mirrors.size()));
        try {
            return mirror.step();
        } catch (CancellationException | RetriableException ended) {
            if (mirrors.remove(mirror)) {
                start(CopyMode.CONTINUOUS);
            }
        } catch (CommandFailure e) {
            if (!e.reason().equals("TARGET_PROMOTED")
                    && !(rolledBack && e.reason().equals("HISTORY_CHANGED"))) {
                throw new AssertionError(e);
            }
            seen.add(e.reason());
            mirrors.remove(mirror);
        }
        return true;
    }

    private void trouble() {
        if (producing && random.nextInt(20) == 0) {
            source.work();
        }
        int dice = faults ? random.nextInt(400) : Integer.MAX_VALUE;
        if (dice < 1) {
            throw new CancellationException("killed");
        } else if (dice < 7) {
            throw ThalwegException.of(ErrorReason.CONNECTION_LOST, "no response");
        } else if (dice < 12 && !target.delayed.isEmpty()) {
            target.delayed.remove(random.nextInt(target.delayed.size())).run();
        } else if (dice < 40 && depth < 2 && overlapping) {
            depth++;
            run(dice == 39 ? 3_000 : 1);
            depth--;
        }
    }

    void committed(ReaderPositions positions) {
        committed = Math.max(committed, SimulatedSource.commitsOf(positions));
    }

    /** Repeats the promotion until one run completes, and checks the target. */
    void promote() {
        boolean hadCut = committed >= 0;
        for (int attempt = 0; attempt < 1_000; attempt++) {
            try {
                new Promotion(target, target, register(), this, new TransferSizes(() -> 0)).run(false, cuts -> {});
                target.delayed.forEach(Runnable::run);
                run(2_000);
                requireExactlyOnce();
                return;
            } catch (CancellationException | RetriableException e) {
                seen.add("promotion interrupted");
            } catch (CommandFailure e) {
                if (hadCut || !e.reason().equals("NO_COMPLETE_CUT")) {
                    throw e;
                }
                seen.add(e.reason());
                return;
            }
        }
        throw new AssertionError("the promotion does not end");
    }

    /** The target has the transactions that its group calls done, and no others. */
    void requireExactlyOnce() {
        requireOutput(Math.max(placed, committed));
        for (LogName log : SimulatedSource.LOGS) {
            for (StoredBatch batch : target.partition(log).records()) {
                SimulatedSource.Write write = source.writeOf(batch);
                require(write.offset() == batch.offset(), "a record is shifted or duplicated");
                require(
                        write.change().plain || write.change().commit <= placed,
                        "C2: the target has a transaction without its offsets");
            }
        }
    }

    private void requireOutput(long commits) {
        for (LogName log : SimulatedSource.LOGS) {
            if (unchecked.contains(log)) {
                continue;
            }
            List<SimulatedSource.Write> present = target.partition(log).records().stream()
                    .map(source::writeOf)
                    .toList();
            Set<SimulatedSource.Write> all = new HashSet<>(present);
            for (SimulatedSource.Write write : source.committed(log, commits)) {
                require(
                        all.contains(write)
                                || (log.equals(SimulatedSource.TABLE)
                                        && present.stream()
                                                .anyMatch(later ->
                                                        later.key() == write.key() && later.offset() > write.offset())),
                        "C2: the target calls a commit done, and lacks its output");
            }
        }
    }

    static void require(boolean met, String otherwise) {
        if (!met) {
            throw new AssertionError(otherwise);
        }
    }

    @Override
    public void place(ReaderPositions positions, Map<TopicPartition, TargetLog> logs) {
        placeCommits(positions);
        new TargetGroups(reader, logs, TargetGroups.History.CONFIRMED, new CopyReport(note -> {}, false))
                .placeExactly(SimulatedReader.of(positions));
    }

    void placeCommits(ReaderPositions positions) {
        requireOutput(SimulatedSource.commitsOf(positions));
        target.call(() -> placed = Math.max(placed, SimulatedSource.commitsOf(positions)));
    }

    @Override
    public Set<UUID> existing(Set<String> topics) {
        return Stream.concat(SimulatedSource.LOGS.stream(), Stream.of(SimulatedSource.SCRATCH))
                .map(LogName::topicId)
                .collect(Collectors.toSet());
    }

    @Override
    public void fence() {
        trouble();
    }

    @Override
    public void forEach(List<StoredCut.Log> logs, Consumer<StoredCut.Log> work) {
        logs.forEach(work);
    }
}

package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Generates the writes of a model run and remembers the expected logs after each of them. The first log is busy and
 * retains little; the others are quieter and retain more. Tables therefore mix live and dead batches. Bursts, in which
 * only one log is written, leave tables that become entirely dead between live ones.
 */
final class ModelWorkload {
    private static final int BUSY_WEIGHT = 32;

    private final Random random;
    private final List<Integer> weightedLogs = new ArrayList<>();
    private final List<Integer> retainedBatches = new ArrayList<>();

    /** The logs after each write, indexed by write sequence. */
    private final List<List<ModelLog>> history = new ArrayList<>(List.of(List.of()));

    private int burstLog;
    private int burstChangesLeft;

    ModelWorkload(Random random) {
        this.random = random;
    }

    /**
     * Returns the first write, which creates the logs.
     *
     * @param hasSurvivor whether the second log keeps everything, and the first one enough for a {@link Separation}
     */
    LogChanges createLogs(boolean hasSurvivor) {
        LogChanges changes = new LogChanges();
        List<ModelLog> logs = new ArrayList<>();
        int count = 3 + random.nextInt(3);
        for (int index = 0; index < count; index++) {
            int weight = index == 0 ? BUSY_WEIGHT : 1 << random.nextInt(3);
            for (int i = 0; i < weight; i++) {
                weightedLogs.add(index);
            }
            retainedBatches.add(index == 0 ? 2 * random.nextInt(2) : 20 + random.nextInt(50));
            LogId id = new LogId(index + 1);
            logs.add(ModelLog.empty(id, 0, 1));
            changes.create(id, TestLog.SEED);
        }
        if (hasSurvivor) {
            retainedBatches.set(0, 80);
            retainedBatches.set(1, 10_000);
        }
        history.add(logs);
        return changes;
    }

    /** Returns a write of one to three changes, which the caller must pass to the store. */
    LogChanges nextWrite() {
        LogChanges changes = new LogChanges();
        List<ModelLog> logs = new ArrayList<>(logs());
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            int index = pickLog();
            logs.set(index, change(logs.get(index), retainedBatches.get(index), changes));
        }
        history.add(logs);
        return changes;
    }

    long sequence() {
        return history.size() - 1L;
    }

    List<ModelLog> logs() {
        return logsAfter(sequence());
    }

    List<ModelLog> logsAfter(long sequence) {
        return history.get(Math.toIntExact(sequence));
    }

    /** Forgets the writes that a crash has lost. */
    void rollBackTo(long sequence) {
        history.subList(Math.toIntExact(sequence) + 1, history.size()).clear();
    }

    private int pickLog() {
        if (burstChangesLeft > 0) {
            burstChangesLeft--;
            return burstLog;
        }
        int index = weightedLogs.get(random.nextInt(weightedLogs.size()));
        if (random.nextInt(700) == 0) {
            burstLog = index;
            burstChangesLeft = 200;
        }
        return index;
    }

    private ModelLog change(ModelLog log, int retained, LogChanges changes) {
        int dice = random.nextInt(1000);
        if (dice < 780) {
            return append(log, changes);
        }
        if (dice < 960) {
            ModelLog next = log.commitAndRetain(retained);
            changes.state(log.id(), new LogState(next.start(), next.committed(), next.committed()));
            return next;
        }
        if (dice < 994) {
            return truncate(log, changes);
        }
        if (dice < 997) {
            long start = random.nextInt(1000);
            changes.reset(log.id(), start, new EpochOffset(log.epoch(), start, 0));
            return ModelLog.empty(log.id(), start, log.epoch());
        }
        changes.delete(log.id()).create(log.id(), TestLog.SEED);
        return ModelLog.empty(log.id(), 0, 1);
    }

    private ModelLog append(ModelLog log, LogChanges changes) {
        BatchBuilder builder = new BatchBuilder(TestLog.SEED);
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            byte[] value = new byte[random.nextInt(random.nextBoolean() ? 200 : 40_000)];
            builder.add(new byte[1], value, random.nextInt(1 << 30));
        }
        RecordBatch batch = builder.build();
        long write = sequence() + 1;
        batch.stamp(log.end(), log.epoch() + (random.nextInt(20) == 0 ? 1 : 0), write);
        ModelLog next = log.append(batch, write);
        changes.append(log.id(), batch, next.chain());
        return next;
    }

    private ModelLog truncate(ModelLog log, LogChanges changes) {
        Map.Entry<Long, ModelLog.Batch> first = log.batches().ceilingEntry(log.committed() + random.nextInt(4));
        if (first == null) {
            return append(log, changes);
        }
        changes.truncate(log.id(), first.getKey());
        return log.truncate(first.getValue());
    }
}

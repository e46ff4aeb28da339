package io.thalweg.cli.mirror;

import io.thalweg.cli.mirror.staging.HiddenTopics;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;

/** The logs of a cluster in memory, by the rules of a broker. */
class SimulatedLogs implements StoredLogs, HiddenTopics {
    /** One partition. */
    static final class Partition {
        /** By end offset. */
        final NavigableMap<Long, StoredBatch> batches = new TreeMap<>();

        long start;
        long end;

        void add(long count, long appendTime, boolean control, long sourceOffset, ByteBuffer bytes) {
            batches.put(
                    end + count, new StoredBatch(end, end + count, count, 1, appendTime, control, sourceOffset, bytes));
            end += count;
        }

        void fill(long to) {
            if (end < to) {
                add(to - end, 0, true, end, ByteBuffer.allocate(1));
            }
        }

        List<StoredBatch> records() {
            return batches.values().stream().filter(batch -> !batch.control()).toList();
        }
    }

    /** Appends whose callers have given up, and that may still take effect. */
    final List<Runnable> delayed = new ArrayList<>();

    private final Map<LogName, Partition> partitions = new HashMap<>();
    private final Set<String> hidden = new HashSet<>();
    private final Runnable trouble;

    /** @param trouble runs before and after the effect of each call; may throw */
    SimulatedLogs(Runnable trouble) {
        this.trouble = trouble;
    }

    static LogName name(String topic, int partition) {
        return new LogName(new TopicPartition(topic, partition), new UUID(0, topic.hashCode()));
    }

    Partition partition(LogName log) {
        return partitions.computeIfAbsent(log, unused -> new Partition());
    }

    long stableEnd(LogName log) {
        return partition(log).end;
    }

    int hiddenBatches() {
        return partitions.entrySet().stream()
                .filter(each -> hidden.contains(each.getKey().partition().topic()))
                .mapToInt(each -> each.getValue().batches.size())
                .sum();
    }

    <T> T call(Supplier<T> effect) {
        trouble.run();
        T response = effect.get();
        trouble.run();
        return response;
    }

    @Override
    public ListedOffset ends(LogName log) {
        Partition partition = partition(log);
        return call(() -> new ListedOffset(stableEnd(log), -1, partition.start, partition.end, partition.end));
    }

    @Override
    public List<StoredBatch> read(LogName log, long offset, long epochBefore) {
        return call(() -> batchesFrom(log, offset));
    }

    List<StoredBatch> batchesFrom(LogName log, long offset) {
        Partition partition = partition(log);
        if (offset < partition.start || offset > partition.end) {
            throw ThalwegException.of(ErrorReason.OFFSET_OUT_OF_RANGE, "no offset " + offset);
        }
        long stable = stableEnd(log);
        List<StoredBatch> found = new ArrayList<>();
        for (StoredBatch batch : partition.batches.tailMap(offset, false).values()) {
            if (batch.nextOffset() > stable || found.size() == 8) {
                break;
            }
            found.add(batch);
        }
        return found;
    }

    @Override
    public void awaitCommit(LogName log, long offset, Duration atMost) {
        trouble.run();
    }

    @Override
    public Appended append(LogName log, long logEnd, UUID sourceTopicId, List<StoredBatch> batches, long fillTo) {
        Partition partition = partition(log);
        List<StoredBatch> taken = batches.subList(0, Math.min(3, batches.size()));
        Runnable effect = () -> {
            if (partition.end == logEnd) {
                for (StoredBatch batch : taken) {
                    partition.fill(batch.offset());
                    partition.add(batch.count(), batch.appendTime(), false, batch.offset(), batch.bytes());
                }
                partition.fill(taken.size() == batches.size() ? fillTo : 0);
            }
        };
        try {
            trouble.run();
        } catch (RuntimeException e) {
            delayed.add(effect);
            throw e;
        }
        if (partition.end != logEnd) {
            throw ThalwegException.of(ErrorReason.LOG_END_MISMATCH, "the log ends at " + partition.end);
        }
        effect.run();
        var response = new Appended(taken.size(), partition.end);
        trouble.run();
        return response;
    }

    @Override
    public void startAtEnd(LogName log, long logEnd) {
        Partition partition = partition(log);
        call(() -> partition.start = partition.end == logEnd ? logEnd : partition.start);
    }

    @Override
    public Optional<LogName> find(String topic, int partition) {
        return call(() -> hidden.contains(topic) ? Optional.of(name(topic, partition)) : Optional.empty());
    }

    @Override
    public LogName open(String topic, int partition, int count) {
        call(() -> hidden.add(topic));
        return name(topic, partition);
    }

    @Override
    public void trim(Map<LogName, Long> starts) {
        starts.forEach((log, start) -> {
            trouble.run();
            partition(log).start = Math.max(start, partition(log).start);
            partition(log).batches.headMap(start, true).clear();
        });
    }

    @Override
    public void delete(String topic) {
        throw new AssertionError("the staging of a topic that exists was deleted: " + topic);
    }
}

package io.thalweg.broker.compaction;

import static io.thalweg.broker.compaction.ModelReplica.LOG;
import static io.thalweg.broker.compaction.ModelReplica.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.compaction.ModelPartition.Read;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.KafkaBatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.codec.compression.Codec;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.model.CompactionConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Random appends, tombstones, trims, retention, cleanings, crashes, empty replicas and leader changes, all also in the
 * middle of a cleaning. What readers get is compared with the list of all that was committed.
 *
 * <p>{@code -Dthalweg.compaction.seed=N} begins at that seed, {@code -Dthalweg.compaction.runs=N} runs so many.
 */
@Slow
final class CompactionModelTest {

    private static final int STEPS = 150;
    private static final List<Codec> CODECS = List.of(Codec.values());

    @Test
    void shouldLoseNothingButWhatCompactionMayRemove() {
        long first = Long.getLong("thalweg.compaction.seed", 1);
        long removed = 0;
        long aborted = 0;
        for (long seed = first; seed < first + Long.getLong("thalweg.compaction.runs", 18); seed++) {
            History history = new History(seed);
            try {
                history.run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("repeat with -Dthalweg.compaction.seed=" + seed, e);
            }
            removed += history.removed;
            aborted += history.aborted;
        }
        assertThat(removed).isPositive();
        assertThat(aborted).isPositive();
    }

    private static final class History {
        private final Random random;
        private final ModelPartition partition = new ModelPartition();
        private final NavigableMap<Long, Read> committed = new TreeMap<>();

        /** When a reader last got a value of the key that a tombstone, given by its offset, deletes. */
        private final Map<Long, Long> valueSeenMillis = new HashMap<>();

        /** Whether a second copy of the log would not fit, so that every cleaning reuses abandoned parts. */
        private final boolean tight;

        private final int keys;
        private final long retentionMillis;

        /** The log start is never below the first, nor above the second. */
        private long trimmedTo;

        private long deletableTo;
        private @Nullable RetentionWish wish;
        private long removed;
        private long aborted;

        History(long seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            tight = seed % 3 == 0;
            keys = 2 + random.nextInt(30);
            retentionMillis = random.nextBoolean() ? 20 + random.nextInt(1 << (4 + random.nextInt(8))) : Long.MAX_VALUE;
            long minLag = random.nextBoolean() ? 0 : random.nextInt(400);
            partition.config = new CompactionConfig(random.nextInt(600), minLag, minLag + 900, random.nextDouble());
            int keyMapBytes = random.nextBoolean() ? 1 << 20 : 256 + random.nextInt(300);
            partition.settings = new CleanerSettings(1, keyMapBytes, 100 + random.nextInt(1_500), 0, 0);
            partition.onCommitted = this::onCommitted;
            partition.meanwhile = () -> {
                if (random.nextInt(6) == 0) {
                    disturb();
                }
            };
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                disturb();
                if (partition.look().due() && random.nextInt(4) == 0) {
                    clean();
                }
            }
            comeToRest();
        }

        private void onCommitted(RecordBatch batch) {
            ModelPartition.recordsOf(batch).forEach(read -> committed.put(read.offset(), read));
            ByteBuffer trim = CompactionRecords.content(batch, CompactionRecords.Kind.TRIM);
            trimmedTo = Math.max(trimmedTo, trim == null ? 0 : trim.getLong());
        }

        private void disturb() {
            partition.nowMillis += random.nextInt(30);
            ModelReplica any = partition.replicas.get(random.nextInt(3));
            switch (random.nextInt(24)) {
                case 0 -> trim();
                case 1 -> failOver(any);
                case 2 -> restart(any, random.nextInt(3) == 0);
                case 3, 4 -> partition.send(any);
                case 5 -> partition.release();
                case 6, 7 -> retain();
                case 8, 9, 10, 11, 12 -> {
                    partition.commit();
                    check();
                }
                default -> partition.append(batch());
            }
        }

        private void clean() {
            partition.room = tight ? partition.leader.store.sizeBytes(LOG) - 1 : Long.MAX_VALUE;
            try {
                removed += partition.clean().removedRecords();
            } catch (CleaningAborted e) {
                if (!tight || !String.valueOf(e.getMessage()).contains("available space")) {
                    assertThat(e.getMessage()).isIn("another leads", "there is a newer clean section");
                }
                aborted++;
            }
            partition.room = Long.MAX_VALUE;
            check();
        }

        /** Of one of the first records, mostly; not committed yet, so a failover may undo it. */
        private void trim() {
            LogLayout layout = partition.log().layout();
            long span = (layout.highWatermark() - layout.logStart()) / (random.nextInt(8) == 0 ? 1 : 5);
            long offset = Math.min(layout.recordsEnd(), layout.logStart() + random.nextLong(span + 1));
            deletableTo = Math.max(deletableTo, offset);
            partition.append(CompactionRecords.trim(SEED, offset));
        }

        /** What it finds is carried out later, and may meet another log then. */
        private void retain() {
            if (wish != null) {
                partition.retain(wish);
            }
            if (retentionMillis == Long.MAX_VALUE) {
                return;
            }
            long before = partition.nowMillis - retentionMillis;
            wish = partition.wish(new RetentionLimits(before, partition.nowMillis, Long.MAX_VALUE));
            long start = wish.logStart();
            assertThat(partition.readAll())
                    .allMatch(read -> (read.offset() < start) == (read.appendMillis() < before), "goes if it is old");
            assertThat(start == partition.log().layout().logStart() || committed.containsKey(start - 1))
                    .as("%s is the end of a record", start)
                    .isTrue();
            deletableTo = Math.max(deletableTo, start);
            if (random.nextBoolean()) {
                partition.retain(wish);
            }
        }

        private void failOver(ModelReplica next) {
            if (random.nextBoolean()) {
                partition.leader.crash();
            }
            partition.elect(next);
            assertThat(next.log(true).layout().logStart()).isBetween(trimmedTo, deletableTo);
            partition.commit();
            check();
        }

        private void restart(ModelReplica replica, boolean empty) {
            if (replica.equals(partition.leader)) {
                return;
            }
            if (empty) {
                replica.reset(partition.leader.start, partition.epochAtStart());
                partition.send(replica);
            } else {
                replica.crash();
            }
        }

        private RecordBatch batch() {
            BatchBuilder builder = new BatchBuilder(SEED).codec(CODECS.get(random.nextInt(CODECS.size())));
            for (int left = random.nextInt(6); left >= 0; left--) {
                int key = random.nextInt(keys + 1);
                builder.add(PlainRecord.of(
                        key == keys && random.nextBoolean()
                                ? null
                                : bytes(Integer.toString(key).repeat(key % 4 * 9)),
                        random.nextInt(4) == 0 ? null : bytes("v" + random.nextInt()),
                        partition.nowMillis - random.nextInt(500)));
            }
            RecordBatch batch = builder.build();
            if (random.nextBoolean()) {
                return batch;
            }
            KafkaBatchBuilder kafka = KafkaBatchBuilder.inPlaceOf(batch, SEED, 0);
            try (RecordWalk walk = RecordWalk.of(batch)) {
                while (walk.next()) {
                    kafka.add(walk);
                }
            }
            return kafka.build();
        }

        private static void checkVisibleBytes(LogicalLog log, long from) {
            long[] bytes = {0};
            log.outline(from, batch -> {
                bytes[0] += batch.withheld() ? 0 : batch.length();
                return true;
            });
            assertThat(log.visibleBytes(from, log.layout().highWatermark())).isEqualTo(bytes[0]);
        }

        private void check() {
            LogicalLog log = partition.log();
            long start = log.layout().logStart();
            assertThat(start).isBetween(trimmedTo, deletableTo);
            List<Read> read = ModelPartition.read(log, start, 1 + random.nextInt(2_000));
            Set<Read> got = new HashSet<>(read);
            assertThat(read)
                    .isEqualTo(committed.tailMap(start).values().stream()
                            .filter(got::contains)
                            .toList());
            checkWhatIsMissing(start, got);

            long end = Math.max(start, committed.isEmpty() ? 0 : committed.lastKey() + 1);
            assertThat(log.layout().recordsEnd()).isEqualTo(end);
            assertThat(read.isEmpty() ? start : read.get(read.size() - 1).offset() + 1)
                    .isEqualTo(end);

            long from = start + random.nextLong(log.layout().highWatermark() - start + 1);
            assertThat(ModelPartition.read(log, from, 1 << 20))
                    .isEqualTo(
                            read.stream().filter(each -> each.offset() >= from).toList());
            checkVisibleBytes(log, start);
            checkVisibleBytes(log, from);
            long time = partition.nowMillis - random.nextInt(2_000);
            long found = log.offsetForTime(time);
            assertThat(found).isGreaterThanOrEqualTo(start);
            assertThat(read).noneMatch(each -> each.offset() < found && each.createMillis() >= time);
        }

        private void checkWhatIsMissing(long start, Set<Read> got) {
            Map<String, Read> oldSuccessor = new HashMap<>();
            Map<String, Read> newest = new HashMap<>();
            for (Read each : committed.tailMap(start, true).descendingMap().values()) {
                Read last = newest.computeIfAbsent(each.key(), key -> each);
                boolean old = partition.nowMillis - each.appendMillis() >= partition.config.minLagMillis();
                if (!got.contains(each)) {
                    boolean replaced = oldSuccessor.containsKey(each.key());
                    long seen = valueSeenMillis.getOrDefault(each.offset(), each.appendMillis());
                    boolean expired = each.value() == null
                            && partition.nowMillis - seen >= partition.config.deleteRetentionMillis();
                    assertThat(each.key() != null && old && (replaced || expired))
                            .as("%s may be missing", each)
                            .isTrue();
                } else if (each.key() != null && each.value() != null && last.value() == null) {
                    assertThat(got).as("the tombstone of %s", each).contains(last);
                    valueSeenMillis.put(last.offset(), closingMillis());
                }
                if (old) {
                    oldSuccessor.putIfAbsent(each.key(), each);
                }
            }
        }

        /** The delay counts from the closing of a cleaning; how long its commit takes is not known then. */
        private long closingMillis() {
            return partition.leader.tracker.isClosing() ? 0 : partition.nowMillis;
        }

        /** Without writes the cleanings end, and then each key has one record, and the stores hold little else. */
        private void comeToRest() {
            partition.meanwhile = () -> {};
            partition.commit();
            int cleanings = 0;
            for (int idle = 0; idle < 3; idle++) {
                partition.nowMillis += 2_000;
                if (partition.look().due()) {
                    clean();
                    idle = 0;
                    assertThat(++cleanings).isLessThan(committed.size());
                }
            }
            List<Read> left = partition.readAll();
            assertThat(left.stream().map(Read::key).filter(key -> key != null)).doesNotHaveDuplicates();
            assertThat(left.subList(0, Math.max(0, left.size() - 1)))
                    .noneMatch(each -> each.key() != null && each.value() == null);
            partition.clean();
            partition.commit();
            for (ModelReplica replica : partition.replicas) {
                assertThat(replica.store.sizeBytes(LOG)).isLessThan(500 + 450L * left.size());
                assertThat(ModelPartition.read(
                                replica.log(false), replica.log(false).layout().logStart(), 1))
                        .isEqualTo(partition.readAll());
            }
        }

        private static byte[] bytes(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }
}

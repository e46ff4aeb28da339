package io.thalweg.broker.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.compaction.ModelPartition.Read;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.metadata.model.CompactionConfig;
import io.thalweg.metadata.model.TopicGrowth;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A partition, its child and its grandchild, with random writes, deletions and cleanings. The digit that begins a key
 * is the last partition to which it moves.
 */
final class MovedRecordsTest {
    private static final int SEEDS = 150;
    private static final int KEYS = 4;
    private static final long RETENTION_MILLIS = 1_000;

    @Test
    void shouldNeitherKeepNorReviveADeletedKey() {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Family(seed).run();
        }
    }

    private static final class Family {
        private final int seed;
        private final Random random;
        private final List<ModelPartition> logs =
                List.of(new ModelPartition(), new ModelPartition(), new ModelPartition());
        private final long[] fences = new long[2];
        private final long[][] absorbed = new long[3][3];
        private final Map<String, String> values = new HashMap<>();
        private int newest;
        private boolean faulty = true;

        Family(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            logs.forEach(log -> log.config = new CompactionConfig(RETENTION_MILLIS, 0, CompactionConfig.UNBOUNDED, 0));
        }

        void run() {
            for (int step = 0; step < 120; step++) {
                if (step == 30 || step == 60) {
                    fences[newest] = logs.get(newest).leader.end;
                    newest++;
                } else if (random.nextInt(3) == 0) {
                    clean(random.nextInt(newest + 1));
                } else {
                    write(random.nextInt(3) + "-" + random.nextInt(KEYS), random.nextBoolean() ? "v" + step : null);
                }
                check();
            }
            faulty = false;
            // The ancestors stay idle. A tombstone stays if it is the last record of its log.
            write("2-last", "v");
            for (int round = 0; round < 12; round++) {
                clean(round % 3);
                check();
            }
            assertThat(logs.stream()
                            .flatMap(log -> log.readAll().stream()
                                    .filter(read -> read.value() != null
                                            || read.offset()
                                                    < log.log().layout().recordsEnd() - 1))
                            .map(Read::key))
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrderElementsOf(values.keySet());
        }

        private int ownerOf(String key) {
            return Math.min(newest, key.charAt(0) - '0');
        }

        private void write(String key, @Nullable String value) {
            ModelPartition log = logs.get(ownerOf(key));
            byte[] bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
            log.append(new BatchBuilder(ModelReplica.SEED)
                    .add(PlainRecord.of(key.getBytes(StandardCharsets.UTF_8), bytes, 0))
                    .build());
            log.commit();
            values.compute(key, (_, _) -> value);
        }

        private void clean(int index) {
            logs.forEach(log -> log.nowMillis += RETENTION_MILLIS);
            ModelPartition log = logs.get(index);
            log.absorbedTo = IntStream.range(0, index)
                    .mapToLong(ancestor -> absorbed[ancestor][index])
                    .reduce(TopicGrowth.ALL, Math::min);
            long end = log.log().layout().recordsEnd();
            if (index == newest || (faulty && random.nextInt(4) == 0)) {
                log.clean();
            } else {
                log.absorb(new Descendants(index))
                        .forEach((heir, offset) -> absorbed[index][heir] = Math.max(absorbed[index][heir], offset));
            }
            assertThat(log.log().layout().recordsEnd()).as("seed %d", seed).isEqualTo(end);
            assertThat(log.log().recordsInCleanSection(0))
                    .isEqualTo(log.readAll().size());
        }

        /** As a lookup reads: the last record in the youngest partition that has one. */
        private void check() {
            Map<String, String> found = new HashMap<>();
            logs.forEach(log -> log.readAll()
                    .forEach(read -> found.compute(Objects.requireNonNull(read.key()), (_, _) -> read.value())));
            assertThat(found).as("seed %d", seed).isEqualTo(values);
        }

        private final class Descendants implements Heirs {
            private final int ancestor;
            private final Map<Integer, Long> bounds = new HashMap<>();

            Descendants(int ancestor) {
                this.ancestor = ancestor;
                IntStream.rangeClosed(ancestor + 1, newest)
                        .forEach(heir -> bounds.put(heir, logs.get(heir).log().cleanedTo()));
            }

            @Override
            public long fence() {
                return fences[ancestor];
            }

            @Override
            public Map<Integer, Long> bounds() {
                return bounds;
            }

            @Override
            public List<Integer> of(ByteBuffer key) {
                return IntStream.rangeClosed(ancestor + 1, ownerOf(text(key)))
                        .boxed()
                        .toList();
            }

            @Override
            public @Nullable List<Boolean> haveSuccessors(int descendant, List<ByteBuffer> keys) {
                List<String> present = logs.get(descendant).readAll().stream()
                        .filter(read -> read.offset() < bounds.getOrDefault(descendant, 0L))
                        .map(read -> Objects.requireNonNull(read.key()))
                        .toList();
                return faulty && random.nextInt(4) == 0
                        ? null
                        : keys.stream().map(key -> present.contains(text(key))).toList();
            }

            private static String text(ByteBuffer key) {
                return StandardCharsets.UTF_8.decode(key.duplicate()).toString();
            }
        }
    }
}

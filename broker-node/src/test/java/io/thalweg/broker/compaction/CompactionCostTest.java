package io.thalweg.broker.compaction;

import static io.thalweg.broker.compaction.ModelReplica.LOG;
import static io.thalweg.broker.compaction.ModelReplica.SEED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.testing.CountedStore;
import io.thalweg.broker.log.testing.CountedStore.Cost;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.metadata.model.CompactionConfig;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The periodic passes over a compacted log cost the same for 30 and for 3,000 batches. */
final class CompactionCostTest {

    private static final int BATCH_BYTES = batch(0).length();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldApplyTheSizeLimitWithoutReadingTheWholeIndex(boolean cleaned) {
        assertSameCost(log -> {
            if (cleaned) {
                log.partition.clean();
                log.fill();
            }
            var limits = RetentionLimits.bySize((log.written - 2L) * BATCH_BYTES);
            RetentionWish.of(log.counted(), limits, true);

            return log.cost.of(() -> assertThat(
                            RetentionWish.of(log.counted(), limits, true).logStart())
                    .isEqualTo(3));
        });
    }

    @Test
    void shouldFindTheBacklogOfANewLeaderWithoutReadingTheWholeIndex() {
        assertSameCost(log -> log.cost.of(
                () -> assertThat(log.look().gainBytes()).isEqualTo(log.partition.leader.store.sizeBytes(LOG))));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 500})
    void shouldNotReadTheIndexAgainWhenRetentionMovesTheLogStart(long minLagMillis) {
        assertSameCost(log -> {
            log.partition.config = new CompactionConfig(1, minLagMillis, CompactionConfig.UNBOUNDED, 0.5);
            log.partition.nowMillis += minLagMillis;
            log.write();
            log.look();
            log.partition.leader.learn(3, 0);
            long dirtyBatches = log.written - 2L - (minLagMillis > 0 ? 1 : 0);

            return log.cost.of(() -> assertThat(log.look().gainBytes()).isEqualTo(dirtyBatches * BATCH_BYTES));
        });
    }

    @Test
    void shouldTakeTheAgeOfTheBacklogFromTheFirstPlausibleTime() {
        var log = new Log(0);
        log.partition.leader.learn(1, 0);
        log.partition.nowMillis += 1L << 40;
        log.write();
        log.partition.nowMillis -= 1L << 40;
        log.write();
        log.write();

        log.partition.nowMillis += 700;

        assertThat(log.look().dirtyMillis()).isEqualTo(700);
    }

    @Test
    void shouldLetTheHeapDropADirectoryAndReadItAgainOnlyForAReader() throws ReflectiveOperationException {
        var log = new Log(30);
        log.partition.clean();
        Backlog.Finding before = log.look();

        Field directory = CleanSection.class.getDeclaredField("directory");
        directory.setAccessible(true);
        ((Reference<?>) directory.get(requireNonNull(log.counted().layout().cleanSection()))).clear();

        Cost look = log.cost.of(() -> assertThat(log.look()).isEqualTo(before));
        assertThat(look.readBytes()).isZero();
        assertThat(log.partition.readAll()).hasSize(30);
    }

    private static void assertSameCost(Function<Log, Cost> pass) {
        assertThat(pass.apply(new Log(3_000))).isEqualTo(pass.apply(new Log(30)));
    }

    private static RecordBatch batch(int key) {
        var builder = new BatchBuilder(SEED);
        builder.add(Integer.toString(10_000 + key).getBytes(UTF_8), new byte[1], 5);
        return builder.build();
    }

    /** Each batch has a key of its own. */
    private static final class Log {

        final ModelPartition partition = new ModelPartition();
        final CountedStore cost = new CountedStore(partition.leader.store);
        int written;

        private final Backlog backlog = new Backlog();
        private final int batches;

        Log(int batches) {
            this.batches = batches;
            fill();
        }

        void fill() {
            for (int i = 0; i < batches; i++) {
                partition.append(batch(written++));
            }
            partition.commit();
        }

        void write() {
            partition.append(batch(written++));
            partition.commit();
        }

        LogicalLog counted() {
            return new LogicalLog(cost.store(), LOG, partition.log().layout());
        }

        Backlog.Finding look() {
            return backlog.look(counted(), partition.rules(), false, false);
        }
    }
}

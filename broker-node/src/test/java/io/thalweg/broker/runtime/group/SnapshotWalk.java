package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Rejection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Commits, deletions, refusals, timeouts, a full disk, elections and crashes in the order of a seed, while snapshots of
 * several chunks are written. The rules:
 *
 * <ul>
 *   <li>the table is always the result of the committed decisions alone;
 *   <li>whenever the log start moves, the rest of the log gives that table;
 *   <li>after the last fault, the log shrinks to its bound and nothing more is written.
 * </ul>
 */
final class SnapshotWalk {
    private static final int GROUPS = 40;
    private static final int MAX_METADATA_CHARS = 4_000;

    private final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    private final ScriptedPartition log = coordinator.log;
    private final Set<Long> offsetsOfDecisions = new HashSet<>();
    private final TreeMap<byte[], byte[]> decided = new TreeMap<>(Arrays::compareUnsigned);
    private final Random random;
    private boolean deciding;
    private int trims;

    SnapshotWalk(long seed) {
        random = new Random(seed);
        log.observe(this::onAppended, this::onCommitted);
    }

    /** Returns how often the log start moved before the last fault. */
    int run(int steps) {
        for (int step = 0; step < steps; step++) {
            long logStart = log.logStart();
            step(step);
            assertThat(ScriptedCoordinator.same(decided, log.table))
                    .as("after step %d, only decisions have changed the table", step)
                    .isTrue();
            if (log.logStart() != logStart) {
                trims++;
                coordinator.assertThatANewReplicaGetsTheTable();
            }
        }
        log.nearlyFull(false);
        coordinator.settle();
        coordinator.assertThatANewReplicaGetsTheTable();
        assertThat(ScriptedCoordinator.same(decided, log.table)).isTrue();
        assertThat(log.keptBytes()).isLessThanOrEqualTo(coordinator.maxLogBytes());
        long written = log.committedBytes();
        coordinator.settle();
        assertThat(log.committedBytes()).isEqualTo(written);
        return trims;
    }

    private void step(int step) {
        int event = random.nextInt(1_000);
        if (event < 330) {
            decide(step);
        } else if (event < 530) {
            coordinator.tick(random.nextInt(3_000));
        } else if (event < 535) {
            coordinator.restart();
        } else if (event < 540) {
            coordinator.reelect();
        } else if (event < 555) {
            log.nearlyFull(random.nextInt(4) == 0);
        } else if (log.waiting() > 0) {
            endAnAppend(event);
        }
    }

    private void endAnAppend(int event) {
        if (event < 570) {
            log.refuse(new Rejection.NotEnoughReplicas(2, 1));
        } else if (event < 585) {
            log.doubtNewest();
        } else {
            log.commit();
        }
    }

    private void decide(int step) {
        int group = random.nextInt(GROUPS);
        deciding = true;
        coordinator.submit(
                random.nextInt(10) == 0
                        ? ScriptedCoordinator.delete(group)
                        : ScriptedCoordinator.commit(
                                group, 1 + random.nextInt(10), step, random.nextInt(MAX_METADATA_CHARS)));
        deciding = false;
    }

    private void onAppended(RecordBatch batch) {
        if (deciding) {
            offsetsOfDecisions.add(batch.baseOffset());
        }
    }

    private void onCommitted(RecordBatch batch) {
        if (!offsetsOfDecisions.remove(batch.baseOffset())) {
            return;
        }
        for (PlainRecord change : BatchRecords.decode(batch)) {
            byte[] key = bytes(Objects.requireNonNull(change.key()));
            ByteBuffer value = change.value();
            if (value == null) {
                decided.remove(key);
            } else {
                decided.put(key, bytes(value));
            }
        }
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}

package io.thalweg.broker.compaction;

import static io.thalweg.broker.compaction.ModelReplica.LOG;
import static io.thalweg.broker.compaction.ModelReplica.SEED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.model.CompactionConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a log is cleaned, and what a cleaning does in the cases that chance does not find. */
final class CleaningTest {

    private static final long DAY = 24 * 3_600_000L;

    private final ModelPartition partition = new ModelPartition();

    @Test
    void shouldBeDueAtTheDirtyRatio() {
        write("a=1", "b=1");
        write("c=1", "d=1");
        partition.clean();

        write("a=2", "b=2");
        boolean third = partition.look().due();
        write("c=2", "d=2");

        assertThat(third).isFalse();
        assertThat(partition.look().due()).isTrue();
    }

    @Test
    void shouldBeDueAtTheMaximumLagWhateverTheRatio() {
        partition.config = new CompactionConfig(DAY, 0, 500, 0.99);
        write("a=1", "b=1");
        partition.clean();
        write("a=2");

        partition.nowMillis += 499;
        boolean before = partition.look().due();
        partition.nowMillis += 1;

        assertThat(before).isFalse();
        assertThat(partition.look().due()).isTrue();
    }

    @Test
    void shouldLetASmallLogRestAfterAWrite() {
        partition.settings = CleanerSettings.usual(1 << 30);
        write("a=1");
        write("a=2");

        boolean atOnce = partition.look().due();
        partition.nowMillis += 60_000;

        assertThat(atOnce).isFalse();
        assertThat(partition.look().due()).isTrue();
    }

    @Test
    void shouldNotOutrunAReplicaThatCatchesUp() {
        partition.config = new CompactionConfig(DAY, 0, CompactionConfig.UNBOUNDED, 0.01);
        write("a=1", "b=1", "c=1");
        partition.clean();
        write("a=2");

        assertThat(partition.look(false).due()).isTrue();
        assertThat(partition.look(true).due()).isFalse();
    }

    @Test
    void shouldNotCleanAnIdleLogBecauseItsLeaderChanged() {
        partition.config = new CompactionConfig(DAY, 0, 500, 0.5);
        write("a=1".repeat(200));
        partition.clean();

        partition.elect(partition.replicas.get(1));
        partition.commit();
        partition.nowMillis += 9 * DAY;

        assertThat(partition.look().due()).isFalse();
    }

    @Test
    void shouldCountATombstonesDelayFromTheCleaningThatRemovedItsValue() {
        write("a=1", "a", "b=1");
        partition.nowMillis += 9 * DAY;
        partition.clean();

        partition.nowMillis += DAY - 1;
        partition.clean();
        List<String> before = read();
        partition.nowMillis += 1;
        partition.clean();

        assertThat(before).containsExactly("2:a", "3:b=1");
        assertThat(read()).containsExactly("3:b=1");
    }

    @Test
    void shouldKeepAnOldTombstoneUntilItsReadersHaveSeenIt() {
        write("a=1", "b=1", "a", "b", "c=1");
        partition.clean();
        partition.nowMillis += 9 * DAY;

        partition.tombstonesFrom = 4;
        partition.clean();
        assertThat(read()).containsExactly("4:b", "5:c=1");

        partition.tombstonesFrom = 5;
        partition.clean();
        assertThat(read()).containsExactly("5:c=1");
    }

    @Test
    void shouldReportTheHeldTombstonesAndTheUnreadOnesThatItRemoves() {
        write("a=1", "b=1", "a", "b", "c=1");
        partition.tombstonesFrom = 3;
        partition.unreadFrom = 4;
        assertThat(partition.clean().heldEnd()).isZero();

        partition.nowMillis += 9 * DAY;
        assertThat(partition.clean()).isEqualTo(new Cleaning.Result(0, 0, 5, 0));

        partition.tombstonesFrom = Long.MAX_VALUE;
        assertThat(partition.clean()).isEqualTo(new Cleaning.Result(2, 0, 0, 1));
    }

    @Test
    void shouldKeepTheExpiredRecordsOfAReaderInAndAfterTheCleanSection() {
        write("a=1", "b=1", "c=1");
        partition.clean();
        write("d=1");
        long last = partition.log().layout().recordsEnd() - 1;
        RetentionLimits all = RetentionLimits.bySize(0);

        partition.retain(partition.wish(all).keeping(partition.log(), 2));
        assertThat(read()).containsExactly("2:b=1", "3:c=1", last + ":d=1");

        partition.retain(partition.wish(all).keeping(partition.log(), last));
        assertThat(read()).containsExactly(last + ":d=1");
    }

    @Test
    void shouldKeepTheLastRecordAlthoughItIsAnOldTombstone() {
        write("a=1", "a");
        partition.clean();

        partition.nowMillis += 9 * DAY;

        assertThat(partition.look().due()).isFalse();
        partition.clean();
        assertThat(read()).containsExactly("2:a");
    }

    @Test
    void shouldKeepABatchThatCannotBeUnpackedAndTheTombstonesBehindIt() {
        write("a=1");
        RecordBatch sound = batch(Codec.GZIP, "a=2", "b=2");
        ByteBuffer bytes =
                ByteBuffer.allocate(sound.length()).put(sound.bytes()).flip();
        bytes.put(RecordBatch.HEADER_BYTES + 10, (byte) 0xff);
        partition.append(CopiedBatches.copy(RecordBatch.wrap(bytes), SEED));
        write("b", "c=1");

        partition.clean();
        partition.nowMillis += 9 * DAY;
        Cleaning.Result second = partition.clean();

        assertThat(second).isEqualTo(new Cleaning.Result(0, 1, 0, 0));
        assertThat(read()).containsExactly("1:a=1", "4:b", "5:c=1");
        assertThat(partition.log().read(2, 1, ByteBuffer::allocate).baseOffset())
                .isEqualTo(2);
    }

    @Test
    void shouldGetThroughABatchWithMoreKeysThanTheMapHolds() {
        partition.settings = new CleanerSettings(1, 1, 1 << 10, 0, 0);
        partition.config = new CompactionConfig(DAY, 0, 1, 0.5);
        write("a=1", "b=1", "a=2", "c=1", "b=2", "a=3");
        partition.nowMillis++;

        partition.clean();

        assertThat(partition.look().due()).isFalse();
        assertThat(read()).containsExactly("4:c=1", "5:b=2", "6:a=3");
    }

    @Test
    void shouldSplitWhatIsLeftOfABatchThatUnpacksToMuch() {
        String large = "x".repeat(700_000);
        partition.append(batch(Codec.ZSTD, "a=1", "b=" + large, "c=" + large, "a=2"));
        partition.commit();

        partition.clean();

        assertThat(partition.readAll()).extracting(ModelPartition.Read::offset).containsExactly(2L, 3L, 4L);
        assertThat(partition.log().read(0, 1, ByteBuffer::allocate).nextOffset())
                .isEqualTo(3);
    }

    @Test
    void shouldAppendNothingUnlessTheSurvivorsHaveRoom() {
        for (int value = 0; value < 20; value++) {
            write("a=" + value);
        }
        long end = partition.leader.end;

        partition.room = 50;
        assertThatThrownBy(partition::clean)
                .isInstanceOf(CleaningAborted.class)
                .hasMessageContaining("available space is 50");
        assertThat(partition.leader.end).isEqualTo(end);

        partition.room = 200;
        partition.clean();
        assertThat(read()).containsExactly("20:a=19");
    }

    @Test
    void shouldNeedThreeTimesTheCompactedSizeHoweverOftenItIsInterrupted() {
        for (int record = 0; record < 200; record++) {
            write(record % 100 + "=" + "x".repeat(2_000));
        }
        long disk = partition.leader.store.sizeBytes(LOG) * 31 / 20;

        for (int attempt = 0; attempt < 3; attempt++) {
            partition.room = disk - partition.leader.store.sizeBytes(LOG);
            crashAfterParts(30);
            write(attempt + "=new");
        }
        partition.room = disk - partition.leader.store.sizeBytes(LOG);
        partition.clean();

        assertThat(read()).hasSize(103).doesNotHaveDuplicates();
        assertThat(partition.leader.store.sizeBytes(LOG)).isLessThan(disk * 2 / 5);
    }

    @Test
    void shouldResumeInsideABatchThatWasSplit() {
        String large = "x".repeat(700_000);
        write("a=1", "b=" + large, "c=" + large, "d=" + large, "a=2");
        crashAfterParts(1);
        partition.trim(2);
        partition.room = 1_500_000;

        partition.clean();

        assertThat(partition.readAll()).extracting(ModelPartition.Read::offset).containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    void shouldAddTheRecordsAroundAReusedPart() {
        write("a=1", "b=1", "c=1");
        partition.nowMillis += 1_000;
        write("a=2", "c=2");
        partition.settings = new CleanerSettings(1, 1 << 20, 1, 0, 0);
        crashAfterParts(1);
        partition.config = new CompactionConfig(DAY, 500, CompactionConfig.UNBOUNDED, 0.5);

        partition.clean();

        assertThat(partition.log().directory().parts()).hasSize(3);
        assertThat(read()).containsExactly("1:a=1", "2:b=1", "3:c=1", "4:a=2", "5:c=2");
    }

    @Test
    void shouldNotExpireATombstoneWhoseValueIsInAReusedPart() {
        partition.settings = new CleanerSettings(1, 1 << 20, 1, 0, 0);
        write("a=1");
        partition.append(batch(Codec.NONE, "a", "b=1"));
        crashAfterParts(1);

        partition.clean();
        partition.nowMillis += 9 * DAY;
        partition.clean();

        assertThat(read()).containsExactly("2:a", "3:b=1");
    }

    private void crashAfterParts(int parts) {
        long end = partition.leader.end + parts;
        partition.meanwhile = () -> {
            if (partition.leader.end == end) {
                partition.commit();
                partition.leader.crash();
                partition.elect(partition.replicas.get((int) partition.epoch % 3));
                partition.commit();
            }
        };
        assertThatThrownBy(partition::clean).hasMessage("another leads");
        partition.meanwhile = () -> {};
    }

    @Test
    void shouldNotTakeOffsetsFromARestoreOrMirror() {
        write("a=1");
        partition.append(CopiedBatches.copy(batch(Codec.NONE, "a=2"), SEED));
        partition.commit();

        boolean whileCopied = partition.look().due();
        write("a=3");

        assertThat(whileCopied).isFalse();
        assertThat(partition.look().due()).isTrue();
    }

    @Test
    void shouldCleanACopyOnRequestAndKeepItsSourceOffsets() {
        RecordBatch original = batch(Codec.NONE, "a=1", "a=2", "b=1");
        original.stamp(700, 1, 5);
        partition.append(CopiedBatches.copy(original, SEED));
        partition.commit();

        boolean due = partition.lookOnRequest().due();
        partition.clean();

        RecordBatch rest = RecordBatch.wrap(
                partition.log().read(0, 1, ByteBuffer::allocate).batches());
        assertThat(due).isTrue();
        assertThat(rest.isCopy()).isTrue();
        assertThat(rest.baseSequence()).isEqualTo(701);
        assertThat(partition.lookOnRequest().due()).isFalse();
    }

    @Test
    void shouldNotCountRecordsTwiceForRetentionBySizeEvenIfTheTopicIsNoLongerCompacted() {
        for (int key = 0; key < 10; key++) {
            write(key + "=1");
        }
        RetentionLimits all = RetentionLimits.bySize(partition.leader.store.sizeBytes(LOG));
        partition.meanwhile = () -> {
            partition.commit();
            partition.leader.store.sync();
            partition.leader.crash();
            assertThat(RetentionWish.of(partition.log(), all, false).isEmpty()).isTrue();
        };

        partition.clean();

        int threeBatches = 3 * batch(Codec.NONE, "0=1").length();
        assertThat(partition.wish(RetentionLimits.bySize(threeBatches)).logStart())
                .isEqualTo(8);
    }

    @Test
    void shouldNotLetRetentionTakeANewCleanSectionForGarbage() {
        write("a=1", "a=2");
        List<LogicalLog> seen = new ArrayList<>();
        partition.meanwhile = () -> {
            partition.commit();
            if (partition.log().layout().cleanSection() == null) {
                seen.add(0, partition.log());
            }
        };
        partition.clean();

        partition.retain(RetentionWish.of(seen.get(0), RetentionLimits.bySize(1 << 20), true));

        assertThat(read()).containsExactly("2:a=2");
    }

    @Test
    void shouldMoveTheLogStartOnlyToWhereRecordsEnd() {
        RetentionLimits all = new RetentionLimits(partition.nowMillis + 1, Long.MAX_VALUE, Long.MAX_VALUE);
        assertThat(RetentionWish.of(partition.log(), all, false).isEmpty()).isTrue();
        write("a=1");
        partition.elect(partition.replicas.get(1));
        partition.commit();
        assertThat(RetentionWish.of(partition.log(), all, false).logStart()).isEqualTo(2);

        partition.nowMillis++;
        write("a=2");

        assertThat(RetentionWish.of(partition.log(), all, false).logStart()).isEqualTo(2);
        assertThat(RetentionWish.of(partition.log(), all, true).logStart()).isEqualTo(2);
    }

    @Test
    void shouldDropTheLastPartsWhenAllHasExpiredAndThenRest() {
        write("a=" + "x".repeat(5_000));
        partition.clean();

        partition.retain(partition.wish(RetentionLimits.bySize(0)));
        partition.release();

        assertThat(partition.log().layout().logStart()).isEqualTo(2);
        assertThat(partition.leader.store.sizeBytes(LOG)).isLessThan(200);
        assertThat(partition.wish(RetentionLimits.bySize(0)).isEmpty()).isTrue();
        assertThat(partition.look().due()).isFalse();
    }

    @Test
    void shouldForgetWhatDamageHasCutFromTheLog() {
        write("a=1", "b=1");
        partition.trim(3);
        ModelReplica damaged = partition.leader;
        damaged.store.write(new LogChanges().state(LOG, new LogState(0, 1, 1)).truncate(LOG, 1));
        damaged.store.sync();

        damaged.crash();
        partition.append(batch(Codec.NONE, "c=1", "d=1", "e=1", "f=1"));
        damaged.learn(0, damaged.end);
        damaged.store.sync();
        damaged.crash();

        assertThat(read()).hasSize(4);
    }

    /** It had lagged, and heard of the log start before it had the closing batch. */
    @Test
    void shouldServeTheCleanSectionOnANewLeaderThatDoesNotKnowItAsCommitted() {
        write("a=1", "b=1", "a=2");
        partition.clean();
        ModelReplica next = partition.replicas.get(1);
        next.learn(partition.leader.start, 0);

        partition.elect(next);

        assertThat(ModelPartition.read(next.log(true), 0, 1)).hasSize(2);
    }

    /** Records as {@code key=value}, tombstones as {@code key}. */
    private void write(String... records) {
        partition.append(batch(Codec.NONE, records));
        partition.commit();
    }

    private static RecordBatch batch(Codec codec, String... records) {
        BatchBuilder builder = new BatchBuilder(SEED).codec(codec);
        for (String record : records) {
            String[] both = record.split("=", 2);
            builder.add(PlainRecord.of(
                    both[0].getBytes(StandardCharsets.UTF_8),
                    both.length == 1 ? null : both[1].getBytes(StandardCharsets.UTF_8),
                    5));
        }
        return builder.build();
    }

    private List<String> read() {
        return partition.readAll().stream()
                .map(read -> read.offset() + ":" + read.key() + (read.value() == null ? "" : "=" + read.value()))
                .toList();
    }
}

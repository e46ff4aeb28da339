package io.thalweg.broker.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.fetch.ReadMemory;
import io.thalweg.broker.rpc.fetch.WatchedPool;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The disk has a log of 100 offsets in epoch 7, of which a read gives ten. */
final class ReadAheadTest {
    private static final int RANGE_BYTES = 1_000;
    private static final int ROOM = 2 * RANGE_BYTES;
    private static final long EPOCH = 7;
    private static final long END = 100;

    private final WatchedPool pool = new WatchedPool();
    private final Queue<Runnable> readers = new ArrayDeque<>();
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final Semaphore room = new Semaphore(ROOM);
    private final ReadMemory owner = new ReadMemory(pool.payloads());

    private long nanos;
    private int batchBytes = RANGE_BYTES;
    private boolean refuses;
    private boolean fails;

    private final ReadAhead ahead = new ReadAhead(
            new ReadAhead.Shared(this::read, pool.payloads(), readers::add, later::add, () -> nanos, room));

    @Test
    void shouldHandOverWhatWasReadAheadTogetherWithItsMemory() {
        readAhead(range(0, 20));

        assertThat(take(0, 20, EPOCH)).extracting(CommittedBatches::nextOffset).isEqualTo(30L);
        runAll(later);

        assertThat(pool.account()).isEqualTo("1 given, 1 held");
        owner.close();
        assertAllIsFree(1);
    }

    @Test
    void shouldDropAReadOfAnotherOffset() {
        readAhead(range(0, 20));

        assertThat(take(0, 10, EPOCH)).isNull();

        assertAllIsFree(1);
    }

    @Test
    void shouldDropAReadOfAnotherLeaderEpoch() {
        readAhead(range(0, 20));

        assertThat(take(0, 20, EPOCH + 1)).isNull();

        assertAllIsFree(1);
    }

    @Test
    void shouldDropAReadThatTheAnswerHasNoRoomFor() {
        readAhead(range(0, 20));

        assertThat(ahead.take(
                        new EarlyRead.Range(partition(0), 20, RANGE_BYTES - 1, ReadMode.KAFKA_UNCOMMITTED),
                        EPOCH,
                        owner))
                .isNull();
        assertAllIsFree(1);
    }

    @Test
    void shouldNotGiveUncommittedRecordsToACommittedReader() {
        readAhead(range(0, 20));

        assertThat(ahead.take(
                        new EarlyRead.Range(partition(0), 20, RANGE_BYTES, ReadMode.KAFKA_COMMITTED), EPOCH, owner))
                .isNull();
        assertAllIsFree(1);
    }

    @Test
    void shouldDropAReadThatHasReachedTheEnd() {
        readAhead(range(0, END - 10));

        assertThat(take(0, END - 10, EPOCH)).isNull();

        assertAllIsFree(1);
    }

    @Test
    void shouldDropWhatNobodyAsksFor() {
        readAhead(range(0, 20));

        runAll(later);

        assertAllIsFree(1);
        assertThat(take(0, 20, EPOCH)).isNull();
    }

    @Test
    void shouldNotReadWhatTheClientHasAskedForMeanwhile() {
        askPromptly();
        ahead.onAnswered(List.of(range(0, 20)));

        assertThat(take(0, 20, EPOCH)).isNull();
        runAll(readers);

        assertAllIsFree(0);
    }

    @Test
    void shouldReadNothingForAClientThatTookItsTime() {
        ahead.onAnswered(List.of());
        nanos += ReadAhead.PROMPT_NANOS;
        ahead.onAsked();

        ahead.onAnswered(List.of(range(0, 20)));
        runAll(readers);

        assertAllIsFree(0);
    }

    @Test
    void shouldReadNoMoreThanThereIsRoomFor() {
        readAhead(range(0, 20), range(1, 20), range(2, 20));

        assertThat(IntStream.range(0, 3).mapToObj(partition -> take(partition, 20, EPOCH) != null))
                .containsExactly(true, true, false);
    }

    @Test
    void shouldReadAPartitionOnce() {
        readAhead(range(0, 20));
        readAhead(range(0, 20));

        assertThat(pool.account()).isEqualTo("1 given, 1 held");
    }

    @Test
    void shouldNotKeepABatchThatIsLargerThanItsRoom() {
        batchBytes = RANGE_BYTES + 1;

        readAhead(range(0, 20));

        assertAllIsFree(1);
    }

    @Test
    void shouldLeaveRefusalsAndFailuresToTheReadOfTheClient() {
        refuses = true;
        readAhead(range(0, 20));
        fails = true;
        readAhead(range(1, 20));

        assertAllIsFree(2);
    }

    private void readAhead(EarlyRead.Range... ranges) {
        askPromptly();
        ahead.onAnswered(List.of(ranges));
        runAll(readers);
    }

    private void askPromptly() {
        ahead.onAnswered(List.of());
        nanos += ReadAhead.PROMPT_NANOS - 1;
        ahead.onAsked();
    }

    private @Nullable CommittedBatches take(int partition, long offset, long epoch) {
        return ahead.take(range(partition, offset), epoch, owner);
    }

    private void assertAllIsFree(int reads) {
        assertThat(pool.account()).isEqualTo(reads + " given, 0 held");
        assertThat(room.availablePermits()).isEqualTo(ROOM);
    }

    private Outcome<CommittedBatches> read(EarlyRead.Range range, IntFunction<ByteBuffer> memory) {
        ByteBuffer bytes = memory.apply(batchBytes);
        if (fails) {
            throw new IllegalStateException("the store is closed");
        }
        return refuses
                ? new Outcome.Refused<>(new Refusal.NotReady())
                : new Outcome.Found<>(new CommittedBatches(List.of(bytes), range.offset() + 10, END, 0, EPOCH));
    }

    private static void runAll(Queue<Runnable> tasks) {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private static EarlyRead.Range range(int partition, long offset) {
        return new EarlyRead.Range(partition(partition), offset, RANGE_BYTES, ReadMode.KAFKA_UNCOMMITTED);
    }

    private static PartitionId partition(int index) {
        return new PartitionId(new TopicId(new UUID(1, 2)), index);
    }
}

package io.thalweg.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.SummedEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectWritesTest {
    private static final int FAMILY = 2;
    private static final int LARGE = 256 << 10;
    private static final long SEGMENT = 4 << 20;

    private final Frame frame = new Frame(16);
    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    private Path folder;

    @Test
    void shouldWriteTheSameFilesAsThePageCache() throws IOException {
        DirectWrites direct = DirectWrites.ifSupported(folder, nanos::get);

        List<SegmentFile> plain = writeMixedFrames(folder.resolve("plain"), DirectWrites.disabled());
        List<SegmentFile> mixed = writeMixedFrames(folder.resolve("mixed"), direct);

        assertThat(mixed).hasSameSizeAs(plain).hasSizeGreaterThan(2);
        for (int index = 0; index < plain.size(); index++) {
            assertThat(Files.mismatch(plain.get(index).path(), mixed.get(index).path()))
                    .isEqualTo(-1);
        }
        assertThat(direct.writtenBytes() > SEGMENT).isEqualTo(DirectWrites.isSupported(folder));
    }

    /** Each batch is also read back at once, while its neighbors are in the page cache. */
    private List<SegmentFile> writeMixedFrames(Path directory, DirectWrites direct) throws IOException {
        Random random = new Random(1);
        try (Journal journal = Journal.begin(Files.createDirectory(directory), 1, 1, SEGMENT, direct, () -> {})) {
            long position = 1;
            for (int write = 0; write < 60; write++) {
                long first = position;
                frame.clear(journal.nextPlace());
                for (int count = 1 + random.nextInt(4); count > 0; count--) {
                    put(position++, random.nextInt(LARGE), random.nextInt(3) > 0);
                }
                journal.append(frame);
                for (long read = first; read < position; read++) {
                    ByteBuffer batch = ByteBuffer.allocate(LARGE);
                    int length = journal.read(read, batch);
                    assertThat(batch.flip()).isEqualTo(ByteBuffer.wrap(TestFrames.value(read, length)));
                }
            }
        }
        return SegmentFile.in(directory);
    }

    @Test
    void shouldLeaveSmallAndCachedBatchesToThePageCache() throws IOException {
        DirectWrites direct = new DirectWrites(DirectWritesTest::openPlain, nanos::get, true);
        try (Journal journal = begin(direct)) {
            frame.clear(journal.nextPlace());
            put(1, DirectWrites.MIN_BYTES - 1, true);
            put(2, LARGE, false);
            put(3, DirectWrites.MIN_BYTES - 1, true);
            journal.append(frame);
            assertThat(direct.writtenBytes()).isZero();

            frame.clear(journal.nextPlace());
            for (int position = 4; position < 20; position++) {
                put(position, LARGE / 16, true);
            }
            journal.append(frame);
        }

        assertThat(direct.writtenBytes()).isBetween((long) LARGE - 8192, (long) LARGE + 4096);
    }

    @Test
    void shouldContinueInThePageCacheAfterADirectWriteFails() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        DirectWrites.Opener refusing = file -> {
            attempts.incrementAndGet();
            throw new IOException("Invalid argument");
        };

        try (Journal journal = begin(new DirectWrites(refusing, nanos::get, true))) {
            for (long sequence = 1; sequence <= 5; sequence++) {
                appendLarge(journal, sequence);
            }
        }

        assertThat(attempts).hasValue(1);
        assertThat(TestFrames.replay(folder, 0)).isEqualTo(new JournalReplay.Outcome(5, null));
    }

    @Test
    void shouldAvoidADiskThatStalledForThreeTimesAsLong() throws IOException {
        AtomicLong stall = new AtomicLong(TimeUnit.SECONDS.toNanos(1));
        DirectWrites.Opener stalling = file -> {
            nanos.addAndGet(stall.getAndSet(0));
            return openPlain(file);
        };
        DirectWrites direct = new DirectWrites(stalling, nanos::get, true);
        try (Journal journal = begin(direct)) {
            appendLarge(journal, 1);
            long beforePause = direct.writtenBytes();

            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(2_700));
            appendLarge(journal, 2);
            assertThat(direct.writtenBytes()).isEqualTo(beforePause).isPositive();

            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(300));
            appendLarge(journal, 3);
            assertThat(direct.writtenBytes()).isGreaterThan(beforePause);
        }
        assertThat(TestFrames.replay(folder, 0)).isEqualTo(new JournalReplay.Outcome(3, null));
    }

    private Journal begin(DirectWrites direct) throws IOException {
        return Journal.begin(folder, 1, 1, SEGMENT, direct, () -> {});
    }

    private void appendLarge(Journal journal, long sequence) throws IOException {
        frame.clear(journal.nextPlace());
        put(sequence, LARGE, true);
        journal.append(frame);
    }

    private void put(long position, int bytes, boolean uncached) {
        frame.putBatch(FAMILY, position, ByteBuffer.wrap(TestFrames.value(position, bytes)), SummedEnd.NONE);
        if (uncached) {
            frame.markUncached();
        }
    }

    private static FileChannel openPlain(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.WRITE);
    }
}

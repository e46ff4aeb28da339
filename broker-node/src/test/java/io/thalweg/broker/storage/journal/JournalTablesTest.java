package io.thalweg.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Full files become tables of a database, and batches are read here until it has them. */
final class JournalTablesTest {
    private static final long SEGMENT = 10_000;
    private static final int VALUE = 1_000;

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    @Test
    void shouldHandOverFullFilesInTheirOrderAndReleaseNoOthers() throws Exception {
        List<String> taken = new ArrayList<>();
        try (Journal journal = begin()) {
            TestFrames.append(journal, 1, 8, VALUE);
            journal.ingestFullFiles((table, first, last) -> taken.add(name(table)));
            assertThat(taken).as("none is full").isEmpty();

            TestFrames.append(journal, 9, 20, VALUE);
            journal.sync();
            journal.release(20);
            assertThat(firsts()).as("none is taken").containsExactly(1L, 10L, 19L);
            journal.ingestFullFiles((table, first, last) -> taken.add(name(table)));
            assertThat(taken).containsExactly(name(1), name(10));
            journal.ingestFullFiles((table, first, last) -> taken.add(name(table)));
            assertThat(taken).as("each once").hasSize(2);
            assertThat(firsts()).containsExactly(1L, 10L, 19L);

            journal.release(9);
            assertThat(firsts()).containsExactly(10L, 19L);
            journal.release(20);
            assertThat(firsts()).containsExactly(19L);
        }
    }

    @Test
    void shouldReadBatchesUntilTheyAreTaken() throws Exception {
        try (Journal journal = begin()) {
            TestFrames.append(journal, 1, 20, VALUE);
            for (long position = 1; position <= 20; position++) {
                assertRead(journal, position);
            }
            assertThat(read(journal, 0)).isEqualTo(Journal.TAKEN);
            assertThat(read(journal, 21)).isEqualTo(Journal.TAKEN);

            journal.ingestFullFiles(
                    (table, first, last) -> assertRead(journal, name(table).equals(name(1)) ? 1 : 10));

            assertThat(read(journal, 18)).isEqualTo(Journal.TAKEN);
            assertRead(journal, 19);
            byte[] part = new byte[10];
            assertThat(journal.read(20, ByteBuffer.wrap(part, 3, 5)))
                    .as("the whole length")
                    .isEqualTo(VALUE);
            byte[] expected = new byte[10];
            System.arraycopy(TestFrames.value(20, VALUE), 0, expected, 3, 5);
            assertThat(part).isEqualTo(expected);
        }
    }

    @Test
    void shouldReadInSpiteOfAnInterrupt() throws Exception {
        try (Journal journal = begin()) {
            TestFrames.append(journal, 1, 3, VALUE);
            Thread.currentThread().interrupt();
            try {
                assertRead(journal, 2);
            } finally {
                assertThat(Thread.interrupted()).as("the caller hears of it").isTrue();
            }
            assertRead(journal, 3);
            TestFrames.append(journal, 4, 4, VALUE);
        }
    }

    @Test
    void shouldReadWhileFilesAreHandedOver() throws Exception {
        long frames = 3_000;
        AtomicLong appended = new AtomicLong();
        AtomicLong taken = new AtomicLong();
        try (Journal journal = begin()) {
            TestFrames.append(journal, 1, 1, VALUE);
            appended.set(1);
            CompletableFuture<Void> takes = CompletableFuture.runAsync(() -> {
                while (appended.get() < frames) {
                    checked(() -> {
                        journal.ingestFullFiles((table, first, last) -> taken.addAndGet(9));
                        journal.release(appended.get());
                    });
                }
            });
            CompletableFuture<Void> reads = CompletableFuture.runAsync(() -> {
                while (appended.get() < frames) {
                    checked(() -> {
                        long position = Math.max(1, appended.get() - 5);
                        byte[] value = new byte[VALUE];
                        int length = journal.read(position, ByteBuffer.wrap(value));
                        if (length == Journal.TAKEN) {
                            assertThat(position).isLessThanOrEqualTo(taken.get());
                        } else {
                            assertThat(value).isEqualTo(TestFrames.value(position, VALUE));
                        }
                    });
                }
            });
            for (long sequence = 2; sequence <= frames; sequence++) {
                TestFrames.append(journal, sequence, sequence, VALUE);
                appended.set(sequence);
                if (sequence == frames / 2) {
                    await().until(() -> taken.get() > 0);
                }
            }
            takes.get(30, TimeUnit.SECONDS);
            reads.get(30, TimeUnit.SECONDS);
        }
        assertThat(taken.get()).isPositive();
    }

    @Test
    void shouldRefuseABatchThatLeavesOutAPosition() throws Exception {
        try (Journal journal = begin()) {
            TestFrames.append(journal, 1, 3, VALUE);
            assertThatThrownBy(() -> journal.append(TestFrames.frame(5, VALUE)))
                    .isInstanceOf(IllegalArgumentException.class);
            TestFrames.append(journal, 4, 4, VALUE);
        }
    }

    /** A crash while a file becomes a table: of what is written behind its frames, anything may be there. */
    @Test
    void shouldReplayAFileThatIsHalfATable() throws Exception {
        try (Journal journal = begin()) {
            TestFrames.append(journal, 1, 12, VALUE);
            Path first = TestFrames.file(folder);
            int frames = (int) Files.size(first);
            journal.ingestFullFiles((table, from, to) -> {});
            byte[] table = Files.readAllBytes(first);
            assertThat(table.length).isGreaterThan(frames);
            for (int length = frames; length <= table.length; length++) {
                Files.write(first, Arrays.copyOf(table, length));
                assertThat(replayed(0, 0)).as("%d bytes", length).containsExactly(1, 12);
                byte[] blank = Arrays.copyOf(table, table.length);
                Arrays.fill(blank, frames, length, (byte) 0);
                Files.write(first, blank);
                assertThat(replayed(0, 0)).containsExactly(1, 12);
            }
        }
    }

    /** The database has other rows up to one write, and batches up to another. */
    @Test
    void shouldReplayWhatTheDatabaseLacksOfEither() throws Exception {
        try (Journal journal = begin()) {
            TestFrames.append(journal, 1, 25, VALUE);
        }
        assertThat(firsts()).containsExactly(1L, 10L, 19L);
        assertThat(replayed(0, 0)).containsExactly(1, 25);
        assertThat(replayed(25, 0)).containsExactly(1, 25);
        assertThat(replayed(25, 9)).containsExactly(10, 25);
        assertThat(replayed(5, 9)).containsExactly(6, 25);
        assertThat(replayed(20, 18)).containsExactly(19, 25);
        assertThat(replayed(12, 18)).containsExactly(13, 25);
    }

    @Test
    void shouldCallALostBatchDamageWhoseOtherRowsTheDatabaseHas() throws Exception {
        try (Journal journal = begin()) {
            TestFrames.append(journal, 1, 5, VALUE);
        }
        Path file = TestFrames.file(folder);
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 1));

        assertThat(replay(4, 0).damage()).as("it was never durable").isNull();
        JournalReplay.Outcome outcome = replay(5, 0);
        assertThat(outcome.damage()).contains("write 5");
        assertThat(outcome.last())
                .as("writes go on behind what the database has")
                .isEqualTo(5);
    }

    /** First and last of the frames that are handed over. */
    private long[] replayed(long applied, long position) throws IOException {
        long[] range = new long[2];
        JournalReplay.Outcome outcome =
                JournalReplay.replay(folder, new JournalReplay.Held(applied, position), (sequence, payload) -> {
                    assertThat(sequence).isEqualTo(range[1] == 0 ? sequence : range[1] + 1);
                    range[0] = range[0] == 0 ? sequence : range[0];
                    range[1] = sequence;
                });
        assertThat(outcome.damage()).isNull();
        return range;
    }

    private JournalReplay.Outcome replay(long applied, long position) throws IOException {
        return JournalReplay.replay(folder, new JournalReplay.Held(applied, position), (sequence, payload) -> {});
    }

    private static void assertRead(Journal journal, long position) throws IOException {
        byte[] value = new byte[VALUE];
        assertThat(journal.read(position, ByteBuffer.wrap(value))).isEqualTo(VALUE);
        assertThat(value).isEqualTo(TestFrames.value(position, VALUE));
    }

    private static int read(Journal journal, long position) throws IOException {
        return journal.read(position, ByteBuffer.allocate(VALUE));
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void checked(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Journal begin() throws IOException {
        return Journal.begin(folder, 1, 1, SEGMENT, DirectWrites.disabled(), () -> {});
    }

    private List<Long> firsts() throws IOException {
        return SegmentFile.in(folder).stream().map(SegmentFile::first).toList();
    }

    private String name(long first) {
        return name(SegmentFile.of(folder, first).path());
    }

    private static String name(Path table) {
        return Objects.requireNonNull(table.getFileName()).toString();
    }
}

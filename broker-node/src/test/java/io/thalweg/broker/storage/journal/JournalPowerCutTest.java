package io.thalweg.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Walks of appends, syncs, flushes of the database, files that become its tables and removals, ended by power cuts that
 * keep and lose what they like of what was not forced, then again from what is left. Each walk is repeated by its seed.
 */
@Slow
final class JournalPowerCutTest {
    private static final int WALKS = 250;
    private static final int LIVES = 4;
    private static final int STEPS = 40;
    private static final int SEGMENT = 6_000;
    private static final int PARTS_TAKEN = 6;

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    @Test
    void shouldHaveEverySyncedWriteAndNeverCallACutDamage() throws Exception {
        for (int seed = 0; seed < WALKS; seed++) {
            new Walk(seed).run();
        }
    }

    private final class Walk {
        private final int seed;
        private final Random random;
        private final UnforcedDisk disk = new UnforcedDisk(folder);
        private long last;
        private long synced;
        private long flushed;

        /** Of the last batch in a table. */
        private long taken;

        Walk(int seed) {
            this.seed = seed;
            random = new Random(seed);
        }

        void run() throws IOException {
            disk.clear();
            for (int life = 0; life < LIVES; life++) {
                live();
                disk.cut(random);
                JournalReplay.Outcome outcome = TestFrames.replay(folder, new JournalReplay.Held(flushed, taken));
                assertThat(outcome.damage()).as("seed %d, life %d", seed, life).isNull();
                assertThat(outcome.last())
                        .as("seed %d, life %d", seed, life)
                        .isBetween(Math.max(synced, flushed), last);
                last = outcome.last();
                synced = last;
                flushed = last;
                taken = last;
            }
        }

        private void live() throws IOException {
            disk.beforeBegin(last + 1);
            try (Journal journal =
                    Journal.begin(folder, last + 1, last + 1, SEGMENT, DirectWrites.disabled(), () -> {})) {
                disk.begun();
                for (int step = random.nextInt(STEPS); step > 0; step--) {
                    step(journal);
                }
            } catch (PowerCut e) {
                // Inside of a step.
                disk.appended();
            }
        }

        private void step(Journal journal) throws IOException {
            switch (random.nextInt(10)) {
                case 0 -> sync(journal);
                case 1 -> {
                    sync(journal);
                    flushed += random.nextInt((int) (last - flushed) + 1);
                }
                case 2 -> {
                    // Syncs first if there is something to remove; the test cannot know, so it syncs itself.
                    sync(journal);
                    disk.beforeRelease();
                    journal.release(flushed);
                }
                case 3 -> {
                    if (journal.wantsSpare()) {
                        journal.makeSpare();
                        disk.made();
                    }
                }
                case 4 -> {
                    sync(journal);
                    disk.beforeAppend();
                    journal.ingestFullFiles(this::take);
                }
                default -> {
                    disk.beforeAppend();
                    last = journal.append(TestFrames.frame(last + 1, random.nextInt(2_500)));
                    disk.appended();
                }
            }
        }

        private void take(Path table, long first, long last) throws IOException {
            if (random.nextInt(PARTS_TAKEN) == 0) {
                throw new PowerCut();
            }
            disk.synced();
            for (SegmentFile file : SegmentFile.in(folder)) {
                if (file.path().compareTo(table) > 0) {
                    taken = file.first() - 1;
                    return;
                }
            }
            throw new AssertionError("the file that is written to became a table");
        }

        private void sync(Journal journal) throws IOException {
            synced = journal.sync();
            disk.synced();
        }
    }

    private static final class PowerCut extends IOException {
        private static final long serialVersionUID = 1;
    }
}

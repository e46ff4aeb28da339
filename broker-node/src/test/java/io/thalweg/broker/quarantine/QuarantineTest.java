package io.thalweg.broker.quarantine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.LogQuarantine;
import io.thalweg.broker.log.QuarantinedPart;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.folder.QuarantineFolder;
import io.thalweg.codec.compression.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A quarantine yields the records that compaction has copied into control batches. */
class QuarantineTest {
    private static final BatchSeed SEED = new BatchSeed(1, 2, 0);

    @TempDir
    Path directory;

    private final List<Long> offsets = new ArrayList<>();

    @Test
    void shouldReadCompactedRecordsBeforeNewerOnes() throws IOException {
        keep(plain(10), part(11, 2, 5), part(12, 7), plain(13));

        read();

        assertThat(offsets).containsExactly(2L, 5L, 7L, 10L, 13L);
    }

    @Test
    void shouldReadARecordOnceThatSeveralCleaningsCopied() throws IOException {
        keep(part(10, 5, 7), plain(11), part(12, 2, 5), part(13, 7, 8, 11), part(14, 2, 8));

        read();

        assertThat(offsets).containsExactlyInAnyOrder(2L, 5L, 7L, 8L, 11L);
    }

    @Test
    void shouldReadAllRecordsBeforeDamage() throws IOException {
        keep(plain(10), part(11, 2), plain(12));
        Path file = new Quarantine(directory).all().get(0).file();
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);

        assertThatThrownBy(this::read).isInstanceOf(IOException.class);

        assertThat(offsets).containsExactly(2L, 10L);
    }

    @Test
    void shouldReadPastABatchThatCannotBeUnpacked() {
        RecordBatch sound = new BatchBuilder(SEED)
                .codec(Codec.GZIP)
                .add(new byte[1], new byte[500], 1)
                .build();
        ByteBuffer bytes =
                ByteBuffer.allocate(sound.length()).put(sound.bytes()).flip();
        bytes.put(RecordBatch.HEADER_BYTES + 10, (byte) 0xff);
        RecordBatch unreadable = CopiedBatches.copy(RecordBatch.wrap(bytes), SEED);
        unreadable.stamp(11, 1, 1);
        keep(plain(10), unreadable, part(12, 2), plain(13));

        assertThatThrownBy(this::read).hasMessageContaining("the first at offset 11");

        assertThat(offsets).containsExactly(2L, 10L, 13L);
    }

    private void read() throws IOException {
        Quarantine quarantine = new Quarantine(directory);
        quarantine.read(quarantine.all().get(0), record -> offsets.add(record.offset()));
    }

    private static RecordBatch plain(long offset) {
        RecordBatch batch =
                new BatchBuilder(SEED).add(new byte[1], new byte[1], 1).build();
        batch.stamp(offset, 1, 1);
        return batch;
    }

    private static RecordBatch part(long offset, long... survivors) {
        ByteBuffer content = ByteBuffer.allocate(1 << 10);
        for (long survivor : survivors) {
            content.put(plain(survivor).bytes());
        }
        RecordBatch batch = CompactionRecords.of(SEED, CompactionRecords.Kind.PART, content.flip());
        batch.stamp(offset, 1, 1);
        return batch;
    }

    private void keep(RecordBatch... batches) {
        QuarantinedPart part = new QuarantinedPart(
                "table", SEED, batches[0].baseOffset(), batches[batches.length - 1].nextOffset(), 2);
        QuarantineFolder folder = new QuarantineFolder(DataFolder.quarantineIn(directory), () -> Long.MAX_VALUE);
        try (LogQuarantine.Copy copy = Objects.requireNonNull(folder.begin(part))) {
            for (RecordBatch batch : batches) {
                copy.add(batch.bytes());
            }
            copy.finish();
        }
    }
}

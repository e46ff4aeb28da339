package io.thalweg.broker.quarantine;

import io.thalweg.broker.log.QuarantineFailure;
import io.thalweg.broker.log.QuarantinedPart;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.folder.QuarantineFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * The quarantine of a broker's data folder, whether the broker runs or not: a part that is whole never changes. Every
 * method throws an {@link IOException} whose message names the file and what is wrong with it.
 */
public final class Quarantine {
    private final QuarantineFolder folder;

    /** @param dataFolder a broker's data folder */
    public Quarantine(Path dataFolder) {
        this.folder = new QuarantineFolder(DataFolder.quarantineIn(dataFolder), () -> 0);
    }

    /** All parts, ordered by topic, partition and offset; none if nothing was ever cut after a recovery. */
    public List<QuarantineFile> all() throws IOException {
        try {
            return folder.parts().stream().map(this::kept).toList();
        } catch (QuarantineFailure e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private QuarantineFile kept(QuarantinedPart part) {
        Path file = folder.batches(part);
        UUID topicId = new UUID(part.seed().topicIdHigh(), part.seed().topicIdLow());
        try {
            return new QuarantineFile(
                    part.topic(),
                    topicId,
                    part.seed().partition(),
                    part.from(),
                    part.to(),
                    part.recoveryEpoch(),
                    Files.size(file),
                    file);
        } catch (IOException e) {
            throw new QuarantineFailure("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Visits the records of a part, without control records. The older records that compaction has copied into the part
     * come first, so the last record of a key is its newest.
     */
    public void read(QuarantineFile part, Consumer<QuarantinedRecord> visitor) throws IOException {
        try {
            for (QuarantinedPart found : folder.parts()) {
                if (kept(found).equals(part)) {
                    readRecords(found, visitor);
                }
            }
        } catch (QuarantineFailure | MalformedBatchException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void readRecords(QuarantinedPart part, Consumer<QuarantinedRecord> visitor) {
        CompactedRecords compacted = new CompactedRecords(part.from());
        NavigableSet<Long> unreadable = new TreeSet<>();
        BiConsumer<RecordBatch, LongPredicate> reader = (batch, wanted) -> {
            try {
                visit(batch, wanted, visitor);
            } catch (MalformedBatchException e) {
                unreadable.add(batch.baseOffset());
            }
        };
        try {
            folder.read(part, batch -> compacted.visit(batch, reader));
        } finally {
            // Also in a damaged file: the records before the damage are intact.
            folder.read(part, batch -> reader.accept(batch, offset -> offset >= part.from()));
        }
        if (!unreadable.isEmpty()) {
            throw new QuarantineFailure(folder.batches(part) + " has " + unreadable.size()
                    + " batches that cannot be decoded, the first at offset " + unreadable.first()
                    + "; all other records were read");
        }
    }

    /** Visits the records of a client's batch that have wanted offsets. */
    private static void visit(RecordBatch batch, LongPredicate wanted, Consumer<QuarantinedRecord> visitor) {
        if (batch.isControl()) {
            return;
        }
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                if (wanted.test(walk.offset())) {
                    visitor.accept(quarantined(batch, walk.offset(), walk.toPlain()));
                }
            }
        }
    }

    private static QuarantinedRecord quarantined(RecordBatch batch, long offset, PlainRecord record) {
        return new QuarantinedRecord(
                offset,
                batch.leaderEpoch(),
                record.createTimeMillis(),
                batch.appendTimeMillis(),
                record.key(),
                record.value(),
                record.headers().stream()
                        .map(header -> new QuarantinedRecord.QuarantinedHeader(header.name(), header.value()))
                        .toList());
    }
}

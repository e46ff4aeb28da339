package io.thalweg.cli.backup;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.client.api.copy.LogName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives the tests of the writer the reader of restores and verifications. */
public record CutReads(StoredCuts cuts, StoredCut cut, LogName log) {

    public List<RecordBatch> from(long offset, @Nullable Consumer<String> skipped) {
        List<RecordBatch> batches = new ArrayList<>();
        tails().read(
                        log,
                        offset,
                        Long.MAX_VALUE,
                        chunk -> RecordBatches.of(ByteBuffer.wrap(chunk)).forEach(batches::add),
                        skipped);
        return batches;
    }

    public Optional<String> missingBlock() {
        return tails().missingBlock(log);
    }

    public long bytes() {
        return tails().bytes(log);
    }

    private CutTails tails() {
        return new CutTails(cuts, cut, log.partition().topic()::equals);
    }
}

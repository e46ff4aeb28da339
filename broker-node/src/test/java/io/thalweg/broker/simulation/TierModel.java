package io.thalweg.broker.simulation;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.TransactionalBatches;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.tier.PassTime;
import io.thalweg.metadata.model.TierRoot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** One partition without tiering: every batch that was ever appended, and how much of the log may be deleted. */
final class TierModel {
    private final History history;
    private final TierPlan plan;
    private final Map<Long, RecordBatch> byChain = new HashMap<>();
    private final Map<Long, RecordBatch> converted = new HashMap<>();
    private long deletableTo;

    TierModel(History history, TierPlan plan) {
        this.history = history;
        this.plan = plan;
    }

    /** Each transaction has a producer of its own, whose id determines the outcome. */
    static boolean commits(long producerId) {
        return producerId % 2 == 0;
    }

    void appended(RecordBatch batch, long chainAfter) {
        if (byChain.putIfAbsent(chainAfter, batch) != null || plan.retentionBytes() < 0) {
            return;
        }
        long bytes = 0;
        History.Node node = history.at(chainAfter);
        while (node != null && bytes < plan.retentionBytes()) {
            bytes += batchOf(node).length();
            node = history.at(node.chainBefore());
        }
        permitDeletion(node == null ? 0 : node.next());
    }

    /** Retention counts the stored batch, and readers get the other. */
    void inherited(RecordBatch stored, RecordBatch served, long chainAfter) {
        appended(stored, chainAfter);
        converted.put(chainAfter, served);
    }

    void permitDeletion(long offset) {
        deletableTo = Math.max(deletableTo, offset);
    }

    /** Whether a trim or the retention permits this log start, in any history of the partition. */
    boolean mayStartAt(long offset, PassTime time) {
        if (offset > deletableTo && plan.retentionMillis() >= 0) {
            byChain.values().stream()
                    .filter(batch -> batch.appendTimeMillis() < time.earliestMillis() - plan.retentionMillis())
                    .forEach(batch -> permitDeletion(batch.nextOffset()));
        }
        return offset <= deletableTo;
    }

    /** The batches that end above an offset, up to the end of a root. */
    List<RecordBatch> batches(TierRoot root, long offset) {
        List<RecordBatch> found = new ArrayList<>();
        for (History.Node node = history.at(root.endChain());
                node != null && node.next() > offset;
                node = history.at(node.chainBefore())) {
            found.add(converted.getOrDefault(node.chain(), batchOf(node)));
        }
        Collections.reverse(found);
        return found;
    }

    /** Whether these bytes are exactly what a reader must get for a range. */
    boolean matches(TierRoot root, long from, long to, ReadMode mode, ByteBuffer actual) {
        ByteBuffer rest = actual.slice();
        long reached = from;
        for (RecordBatch batch : batches(root, from)) {
            if (reached >= to) {
                break;
            }
            int length = matchedBytes(batch, mode, rest);
            if (length == 0) {
                return false;
            }
            rest = rest.position(length).slice();
            reached = batch.nextOffset();
        }
        return to > from && reached == to && !rest.hasRemaining();
    }

    private static int matchedBytes(RecordBatch batch, ReadMode mode, ByteBuffer actual) {
        boolean inheritedGap = batch.isControl() && batch.isCopy();
        if (inheritedGap || (batch.isTransactional() && mode.hidesAborted() && !commits(batch.producerId()))) {
            RecordBatch gap = RecordBatches.of(actual).iterator().next();
            return gap.isControl() && gap.baseOffset() == batch.baseOffset() && gap.nextOffset() == batch.nextOffset()
                    ? gap.length()
                    : 0;
        }
        ByteBuffer expected =
                (batch.isTransactional() && mode.plain() ? TransactionalBatches.plain(batch) : batch).bytes();
        int length = Math.min(expected.remaining(), actual.remaining());
        return expected.equals(actual.slice(0, length)) ? length : 0;
    }

    OptionalLong offsetForTime(TierRoot root, long timeMillis, long from) {
        return batches(root, from).stream()
                .filter(batch -> batch.maxCreateTimeMillis() >= timeMillis)
                .mapToLong(batch -> Math.max(from, batch.baseOffset()))
                .findFirst();
    }

    private RecordBatch batchOf(History.Node node) {
        return requireNonNull(byChain.get(node.chain()));
    }
}

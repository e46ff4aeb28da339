package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.SearchedRange;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.metadata.model.IndexedDefaults;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.HistoryResponse;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Continues a lookup in the partition from which the key has moved. The parent has the key's records below the fence,
 * and the child those from the fence on, so offsets serve as versions and cursors across both. The parent asks its own
 * parent in the same way. Thread-safe, never blocks.
 *
 * @param topic as {@link Topic#lineage}
 * @param leaders calls the leader of a partition
 */
record Inheritance(
        Topic topic,
        Partition partition,
        BiFunction<PartitionId, PeerKeyRequest, CompletableFuture<PeerKeyResponse>> leaders) {

    /** The offset below which the ancestors have the records; not positive if they have none. */
    long fence() {
        Split origin = topic.growth().originOf(index());
        return origin == null ? 0 : origin.fenceOf(index());
    }

    private int index() {
        return partition.id().index();
    }

    private PartitionId parent() {
        return new PartitionId(topic.id(), topic.growth().ancestorsOf(index()).getFirst());
    }

    /** @param lookups runs a request in this partition alone */
    CompletableFuture<PeerKeyResponse> read(
            PeerKeyRequest request, Function<PeerKeyRequest, CompletableFuture<KeyLookup>> lookups) {
        PeerKeyRequest local = fromStart(request);
        return lookups.apply(local).thenCompose(done -> {
            PeerKeyResponse own = ReaderMessages.found(request, done, truncation(done));
            if (own.getHistory().getRecordsCount() > 0
                    && own.getHistory().getRecords(0).getOffset() < fence()) {
                return KeyFailures.failed(overlap());
            }
            if (!continues(request, done, own)) {
                return CompletableFuture.completedFuture(own);
            }
            CompletableFuture<PeerKeyResponse> both = withParent(request, done, own);
            // A record that arrives meanwhile supersedes the parent's, and compaction may already have removed those.
            return done.result().records().isEmpty()
                    ? both.thenCompose(response -> lookups.apply(local)
                            .thenCompose(again -> again.result().records().isEmpty()
                                    ? CompletableFuture.completedFuture(response)
                                    : read(request, lookups)))
                    : both;
        });
    }

    /**
     * The version of a key after a lookup in this partition. It holds for as long as the key gets no record here.
     *
     * @param request asks for a version
     */
    CompletableFuture<PeerKeyResponse> version(PeerKeyRequest request, KeyLookup done) {
        PeerKeyResponse own = ReaderMessages.version(request, done, truncation(done));
        return continues(request, done, own) ? withParent(request, done, own) : CompletableFuture.completedFuture(own);
    }

    /** A history that begins below the fence must notice records that a copy has shifted there. */
    private PeerKeyRequest fromStart(PeerKeyRequest request) {
        long from = request.getHistory().getFromOffset();
        return from > 0 && from <= fence()
                ? request.toBuilder()
                        .setHistory(request.getHistory().toBuilder().clearFromOffset())
                        .build()
                : request;
    }

    private Truncation truncation(KeyLookup done) {
        SearchedRange range = done.range();
        return new Truncation(
                topic,
                partition,
                new SearchedRange(
                        Math.max(range.from(), fence()),
                        range.logStart(),
                        range.cleanedEnd(),
                        Math.max(range.resumeOffset(), fence())));
    }

    private boolean continues(PeerKeyRequest request, KeyLookup done, PeerKeyResponse own) {
        SearchedRange range = done.range();
        if (Math.max(range.from(), request.getHistory().getFromOffset()) >= fence()) {
            return false;
        }
        if (request.hasHistory()) {
            return own.hasHistory() && range.logStart() <= fence();
        }
        // What retention has deleted here was newer than all records of the ancestors.
        boolean expired = range.logStart() > Math.max(fence(), partition.deliberateTrim())
                && IndexedDefaults.choosesExpiry(topic.config());
        return done.result().records().isEmpty() && !expired;
    }

    private CompletableFuture<PeerKeyResponse> withParent(PeerKeyRequest request, KeyLookup done, PeerKeyResponse own) {
        PeerKeyRequest.Builder inherited = request.toBuilder().setInherited(true);
        if (request.getHistory().getLastRecords() > 0) {
            inherited.getHistoryBuilder().setLastRecords(done.missingRecords());
        }
        return leaders.apply(parent(), inherited.build()).thenApply(older -> {
            PeerKeyResponse both = older.hasHistory()
                    ? page(older.getHistory(), own.getHistory())
                    : latest(older.getLatest(), done, own);
            return both.toBuilder()
                    .setReadBytes(older.getReadBytes() + own.getReadBytes())
                    .build();
        });
    }

    private PeerKeyResponse latest(LatestResponse older, KeyLookup done, PeerKeyResponse own) {
        boolean present =
                older.hasRecord() || (older.hasVersion() && !older.getVersion().getAbsent());
        if (done.range().logStart() > fence()) {
            return present ? KeyMessages.problem(mayBeSuperseded()) : own;
        }
        LatestResponse.Builder latest = older.toBuilder();
        // A transaction writes to the partition that the response names.
        if (!older.hasRecord()) {
            latest.setPartition(index());
        }
        if (older.hasVersion() && !done.passed().isEmpty()) {
            latest.getVersionBuilder().setLocked(true);
        }
        return PeerKeyResponse.newBuilder().setLatest(latest).build();
    }

    /** A page has the records of one partition, and passes no record of an open transaction. */
    private PeerKeyResponse page(HistoryResponse older, HistoryResponse own) {
        boolean open = older.getResumeOffset() < fence();
        boolean hasOwn = own.getRecordsCount() > 0;
        if (open && hasOwn && older.getRecordsCount() == 0) {
            return KeyMessages.problem(Failure.of(
                    ErrorReason.ERROR_REASON_OFFSET_NOT_YET_AVAILABLE,
                    "The history waits for an open transaction that has written the key; retry."));
        }
        HistoryResponse.Builder page = (open || older.getRecordsCount() > 0 ? older : own).toBuilder();
        if (older.getRecordsCount() > 0 && hasOwn) {
            long next = Math.min(older.getResumeOffset(), fence());
            page.setNextOffset(next).setResumeOffset(next);
        } else if (!open) {
            page.setResumeOffset(own.getResumeOffset());
        }
        return PeerKeyResponse.newBuilder()
                .setHistory(page.setTruncated(older.getTruncated() || own.getTruncated()))
                .build();
    }

    private Failure mayBeSuperseded() {
        return new Failure(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                "The key has a record from before it moved to " + topic.name() + "-" + index()
                        + ", but deleted records of that partition may have superseded it. Write the key again, undo"
                        + " the trim, or trim partitions " + topic.growth().ancestorsOf(index()) + " before offset "
                        + fence() + ".",
                Map.of("topic", topic.name(), "partition", Integer.toString(index())));
    }

    private Failure overlap() {
        return KeyFailures.unusable(
                topic,
                "overlap",
                "A copy has put records of the key into " + topic.name() + "-" + index() + " below its fence at offset "
                        + fence() + ", so offsets do not order its history. Copy the records to a new topic.");
    }
}

package io.thalweg.broker.rpc.keys;

import com.google.protobuf.ByteString;
import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyQuery;
import io.thalweg.broker.keys.KeyResult;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.keys.KeyVisibility;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.rpc.queue.leader.LocalAppends;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.keys.KeyIndexes;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves calls by key on the partitions that this broker leads. Thread-safe, never blocks. */
public final class LocalKeys {
    /** How long a call may wait for a lease, a commit, the index, the disk or a transaction. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int APPEND_TIMEOUT_MILLIS = 15_000;
    private static final long UNREACHABLE_LOG_END = Long.MAX_VALUE;

    private final ImageView view;
    private final KeyIndexes indexes;
    private final ReplicaQuestions replicas;
    private final LocalAppends appends;
    private final KeyWatches watches;
    private final KeyTransactions transactions;
    private final CallMemory memory;
    private final LoopClock clock;

    public LocalKeys(
            ImageView view,
            ReplicaQuestions replicas,
            LocalAppends appends,
            KeyWatches watches,
            KeyTransactions transactions,
            AppendBudget budget,
            LoopClock clock) {
        this.view = view;
        this.replicas = replicas;
        this.indexes = replicas.indexes();
        this.appends = appends;
        this.watches = watches;
        this.transactions = transactions;
        this.memory = new CallMemory(budget);
        this.clock = clock;
    }

    /** The future does not fail: a failure is a response with a problem. */
    CompletableFuture<PeerKeyResponse> handle(PeerKeyRequest request) {
        if (ReplicaQuestions.serves(request)) {
            return replicas.handle(request).exceptionally(problem -> KeyMessages.problem(Replies.failure(problem)));
        }
        if (request.hasProbe()) {
            return CompletableFuture.completedFuture(PeerKeyResponse.getDefaultInstance());
        }
        return (KeyWatches.waits(request)
                        ? watches.await(request, this::start)
                        : memory.during(request.getSerializedSize(), () -> start(request)))
                .exceptionally(problem -> KeyMessages.problem(Replies.failure(problem)));
    }

    private CompletableFuture<PeerKeyResponse> start(PeerKeyRequest request) {
        ClusterImage image = view.image();
        var id = new PartitionId(TopicId.fromBytes(request.getTopicId().toByteArray()), request.getPartition());
        Topic topic = image.topic(id.topic());
        Partition partition = image.partition(id);
        if (topic == null || partition == null || !topic.config().keyIndex()) {
            return KeyFailures.failed(Failure.of(
                    ErrorReason.ERROR_REASON_NOT_LEADER,
                    "The partition's leader has other metadata than this broker."));
        }
        var target = new Target(topic, partition, clock.nanos().getAsLong() + PATIENCE_NANOS);
        if (request.getErases()) {
            return KeyErasure.append(
                    request.getAppend(), topic, id, appends, clock.wallMillis().getAsLong());
        }
        if (request.hasAppend()) {
            return append(request.getAppend(), target);
        }
        KeyQuery query = KeyMessages.query(request);
        if (request.hasCheckPlacement()) {
            return lookUp(query, target).thenApply(_ -> PeerKeyResponse.getDefaultInstance());
        }
        KeyVisibility visibility = ReaderMessages.visibility(request);
        // A watch is woken by the marker, and would otherwise ask the coordinator after each write to the partition.
        CompletableFuture<KeyLookup> read = request.getHistory().getWaitMillis() > 0
                ? run(query, new KeyLookup(query, visibility), target)
                : new CommittedReads(id, transactions.coordinators(), lookup -> run(query, lookup, target))
                        .read(query, visibility);
        return read.thenApply(done -> ReaderMessages.found(request, done, target.truncation(done)));
    }

    private record Target(Topic topic, Partition partition, long deadlineNanos) {
        int index() {
            return partition.id().index();
        }

        Truncation truncation(KeyLookup done) {
            return new Truncation(topic, partition, done.range());
        }
    }

    private CompletableFuture<KeyLookup> lookUp(KeyQuery query, Target target) {
        return run(query, new KeyLookup(query), target);
    }

    private CompletableFuture<KeyLookup> run(KeyQuery query, KeyLookup lookup, Target target) {
        // The sender may have chosen the partition before the topic got more, and then its index.
        int count = target.topic().partitions().size();
        boolean misdirected =
                query.kind() != KeyQuery.Kind.PLACEMENT && KeyScheme.partitionOf(query.key(), count) != target.index();
        var outcome = misdirected
                ? CompletableFuture.completedFuture(KeyLookup.Status.NOT_LEADER)
                : indexes.run(target.partition().uid(), lookup, target.deadlineNanos());
        return outcome.thenCompose(status -> status == KeyLookup.Status.DONE
                ? CompletableFuture.completedFuture(lookup)
                : KeyFailures.failed(KeyFailures.of(status, lookup, target.topic(), target.index())));
    }

    private CompletableFuture<PeerKeyResponse> append(KeyAppendRequest request, Target target) {
        try {
            PartitionId id = target.partition().id();
            RecordBatch batch = KeyMessages.batch(
                    request,
                    id,
                    target.topic().config().maxMessageBytes(),
                    clock.wallMillis().getAsLong());
            var append = new AppendRequest(id, batch, Acks.ALL, OptionalLong.empty(), APPEND_TIMEOUT_MILLIS);
            long expected = request.hasLastOffset() ? request.getLastOffset() : KeyResult.ABSENT;
            return new ConditionalAppend(append, request, expected, target).attempt(KeyQuery.Kind.INDEXED_VERSION);
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * A lookup checks the key's version up to some offset, and the partition loop checks that the key has no record
     * after it. If it may have one, the lookup is repeated. The first lookup does not wait for the index, so it can
     * only accept.
     */
    private final class ConditionalAppend {
        private final AppendRequest request;
        private final KeyAppendRequest call;
        private final ByteString key;
        private final long expected;
        private final boolean allowsTruncated;
        private final Target target;

        ConditionalAppend(AppendRequest request, KeyAppendRequest call, long expected, Target target) {
            this.request = request;
            this.call = call;
            this.key = call.getKey();
            this.allowsTruncated = call.getAllowTruncated();
            this.expected = expected;
            this.target = target;
        }

        CompletableFuture<PeerKeyResponse> attempt(KeyQuery.Kind kind) {
            return lookUp(KeyQuery.of(kind, key.asReadOnlyByteBuffer()), target).thenCompose(lookup -> {
                KeyResult found = lookup.result();
                Failure refusal = refusal(lookup);
                CompletableFuture<PeerKeyResponse> outcome = refusal == null
                        ? store(request.withKeys(found.asCondition()), this::repeat)
                        : refuse(refusal, kind);
                return outcome.thenApply(response -> response.toBuilder()
                        .setReadBytes(response.getReadBytes() + found.readBytes())
                        .build());
            });
        }

        private CompletableFuture<PeerKeyResponse> refuse(Failure refusal, KeyQuery.Kind kind) {
            return kind == KeyQuery.Kind.INDEXED_VERSION
                    ? attempt(KeyQuery.Kind.VERSION)
                    : transactions
                            .makeFinal(refusal, call, request.partition(), view.image())
                            .thenCompose(definite -> reject(KeyMessages.problem(definite)));
        }

        private @Nullable Failure refusal(KeyLookup lookup) {
            KeyResult found = lookup.result();
            if (!found.hasVersion(expected)) {
                return KeyFailures.conflict(found, expected);
            }
            return found.records().isEmpty() && !allowsTruncated
                    ? target.truncation(lookup).ofNewKey()
                    : null;
        }

        private CompletableFuture<PeerKeyResponse> repeat() {
            return clock.nanos().getAsLong() - target.deadlineNanos() < 0
                    ? attempt(KeyQuery.Kind.VERSION_AT_LOG_END)
                    : KeyFailures.failed(KeyFailures.overloaded("The key index cannot keep up with the partition"));
        }

        /** A retry conflicts with its own first attempt. The leader recognizes it before it checks any condition. */
        private CompletableFuture<PeerKeyResponse> reject(PeerKeyResponse conflict) {
            var rejected = CompletableFuture.completedFuture(conflict);
            return request.batch().hasProducer()
                    ? store(request.atLogEnd(UNREACHABLE_LOG_END), () -> rejected)
                    : rejected;
        }

        private CompletableFuture<PeerKeyResponse> store(
                AppendRequest conditional, Supplier<CompletableFuture<PeerKeyResponse>> onMismatch) {
            return appends.append(conditional)
                    .thenApply(stored -> KeyMessages.appended(
                            stored, target.index(), request.batch().recordCount()))
                    .exceptionallyCompose(
                            problem -> Replies.failure(problem).reason() == ErrorReason.ERROR_REASON_LOG_END_MISMATCH
                                    ? onMismatch.get()
                                    : CompletableFuture.failedFuture(problem));
        }
    }
}

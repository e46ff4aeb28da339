package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyQuery;
import io.thalweg.broker.keys.KeyResult;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.keys.KeyVisibility;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.rpc.queue.leader.LocalAppends;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.keys.KeyIndexes;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyVersion;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves calls by key on the partitions that this broker leads. Thread-safe, never blocks. */
public final class LocalKeys {
    /** How long a call may wait for a lease, a commit, the index, the disk or a transaction. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long UNREACHABLE_LOG_END = Long.MAX_VALUE;

    private final ImageView view;
    private final KeyIndexes indexes;
    private final ReplicaQuestions replicas;
    private final LocalAppends appends;
    private final KeyWatches watches;
    private final KeyTransactions transactions;
    private final CallMemory memory;
    private final LoopClock clock;
    private volatile @Nullable KeyLeaders leaders;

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

    /** Sets the way to the ancestors of a partition. Call it before the first request. */
    public void askThrough(KeyLeaders all) {
        leaders = all;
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
        var target = new Target(
                new Inheritance(topic.lineage(), partition, this::send),
                request.getInherited(),
                clock.nanos().getAsLong() + PATIENCE_NANOS);
        if (request.getErases() && request.getInherited()) {
            return new KeyErasure(
                            target.inheritance(), appends, clock.wallMillis().getAsLong())
                    .eraseElsewhere(request.getAppend(), topic, () -> vouches(target));
        }
        if (request.hasAppend()) {
            return append(request, target);
        }
        if (request.hasCheckPlacement()) {
            return lookUp(KeyMessages.query(request), target).thenApply(_ -> PeerKeyResponse.getDefaultInstance());
        }
        if (request.hasFindSuccessors()) {
            return findSuccessors(request.getFindSuccessors(), target);
        }
        return target.inheritance().read(request, local -> read(local, target));
    }

    /** The store comes first: an undo turns deleted records into misplaced ones. */
    private CompletableFuture<Boolean> vouches(Target target) {
        return replicas.storesDeletedRecords(target.id())
                .thenCompose(deleted -> deleted
                        ? CompletableFuture.completedFuture(false)
                        : lookUp(KeyMessages.query(PlacementCensus.CHECK), target)
                                .handle((_, problem) -> problem == null));
    }

    private CompletableFuture<PeerKeyResponse> send(PartitionId partition, PeerKeyRequest request) {
        return Objects.requireNonNull(leaders).send(view.image(), partition, request);
    }

    private CompletableFuture<KeyLookup> read(PeerKeyRequest request, Target target) {
        KeyQuery query = KeyMessages.query(request);
        KeyVisibility visibility = ReaderMessages.visibility(request);
        // A watch is woken by the marker, and would otherwise ask the coordinator after each write to the partition.
        return request.getHistory().getWaitMillis() > 0
                ? run(query, new KeyLookup(query, visibility), target)
                : new CommittedReads(target.id(), transactions.coordinators(), lookup -> run(query, lookup, target))
                        .read(query, visibility);
    }

    /** Fails if the partition has lost records other than by a final trim: an undo could bring a successor back. */
    private CompletableFuture<PeerKeyResponse> findSuccessors(PeerKeyRequest.Successors asked, Target target) {
        var visibility = new KeyVisibility(
                RecordBatch.NO_PRODUCER, KeyVisibility.COMMITTED.number(), asked.getBelow(), List.of());
        long finalStart = Math.max(
                target.inheritance().fence(), target.inheritance().partition().trimmedTo());
        List<CompletableFuture<Boolean>> all = asked.getKeysList().stream()
                .map(key -> KeyQuery.of(KeyQuery.Kind.LATEST, key.asReadOnlyByteBuffer()))
                .map(query -> run(query, new KeyLookup(query, visibility), target)
                        .thenCompose(done -> done.range().logStart() > finalStart
                                ? KeyFailures.<Boolean>failed(Failure.of(
                                        ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                                        "The partition has deleted records."))
                                : CompletableFuture.completedFuture(
                                        !done.result().records().isEmpty())))
                .toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)).thenApply(_ -> {
            var response = PeerKeyResponse.newBuilder();
            all.forEach(found -> response.getSuccessorsBuilder().addFound(found.join()));
            return response.build();
        });
    }

    /** @param inherited whether the call is about the records from before the key moved on */
    private record Target(Inheritance inheritance, boolean inherited, long deadlineNanos) {
        Topic topic() {
            return inheritance.topic();
        }

        PartitionId id() {
            return inheritance.partition().id();
        }

        int index() {
            return id().index();
        }
    }

    /** Whether the partition has the key's newest records, or else was asked for the older ones. */
    private boolean serves(Target target, ByteBuffer key) {
        Topic topic = Objects.requireNonNullElse(view.image().topic(target.id().topic()), target.topic());
        int count = target.inherited()
                ? topic.firstIndexedCount(target.index())
                : topic.partitions().size();
        return KeyScheme.partitionOf(key, count) == target.index()
                && !target.topic().growth().isClosed(target.index());
    }

    private CompletableFuture<KeyLookup> lookUp(KeyQuery query, Target target) {
        return run(query, new KeyLookup(query), target);
    }

    /** The key may move during the lookup, whose end would then lie above the fence. */
    private CompletableFuture<KeyLookup> run(KeyQuery query, KeyLookup lookup, Target target) {
        return indexes.run(target.inheritance().partition().uid(), lookup, target.deadlineNanos())
                .thenCompose(status -> {
                    if (query.kind() != KeyQuery.Kind.PLACEMENT && !serves(target, query.key())) {
                        return KeyFailures.failed(KeyFailures.moving());
                    }
                    return status == KeyLookup.Status.DONE
                            ? CompletableFuture.completedFuture(lookup)
                            : KeyFailures.failed(KeyFailures.of(status, lookup, target.topic(), target.index()));
                });
    }

    private CompletableFuture<PeerKeyResponse> append(PeerKeyRequest request, Target target) {
        KeyAppendRequest call = request.getAppend();
        boolean served = serves(target, call.getKey().asReadOnlyByteBuffer());
        long wallMillis = clock.wallMillis().getAsLong();
        if (served && request.getErases()) {
            return new KeyErasure(target.inheritance(), appends, wallMillis).erase(request);
        }
        try {
            var append = new ConditionalAppend(
                    KeyMessages.append(
                            call,
                            KeyMessages.batch(
                                    call, target.id(), target.topic().config().maxMessageBytes(), wallMillis),
                            target.topic(),
                            target.index()),
                    call,
                    target);
            return served ? append.attempt(KeyQuery.Kind.INDEXED_VERSION) : append.redirect();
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
        private final ByteBuffer key;
        private final long expected;
        private final Target target;

        ConditionalAppend(AppendRequest request, KeyAppendRequest call, Target target) {
            this.request = request;
            this.call = call;
            this.key = call.getKey().asReadOnlyByteBuffer();
            this.expected = call.hasLastOffset() ? call.getLastOffset() : KeyResult.ABSENT;
            this.target = target;
        }

        /** Once the key's new partition is open, this one stores no attempt any more, and knows whether it has one. */
        CompletableFuture<PeerKeyResponse> redirect() {
            int owner = KeyScheme.partitionOf(key, target.topic().partitions().size());
            TopicGrowth growth = target.topic().growth();
            return call.hasProducer()
                            && !growth.isClosed(owner)
                            && growth.ancestorsOf(owner).contains(target.index())
                    ? reject(KeyMessages.problem(KeyFailures.moved(owner)))
                    : KeyFailures.failed(KeyFailures.moving());
        }

        CompletableFuture<PeerKeyResponse> attempt(KeyQuery.Kind kind) {
            return lookUp(KeyQuery.of(kind, key), target)
                    .thenCompose(lookup -> version(lookup).thenCompose(found -> {
                        Failure refusal = refusal(found);
                        CompletableFuture<PeerKeyResponse> outcome = refusal == null
                                ? store(request.withKeys(lookup.result().asCondition()), this::repeat)
                                : refuse(refusal, kind);
                        return outcome.thenApply(response -> response.toBuilder()
                                .setReadBytes(response.getReadBytes() + found.getReadBytes())
                                .build());
                    }));
        }

        private CompletableFuture<PeerKeyResponse> version(KeyLookup lookup) {
            var question = PeerKeyRequest.newBuilder().setSettled(true);
            question.getLatestBuilder()
                    .setKey(call.getKey())
                    .setVersionBelow(Long.MAX_VALUE)
                    .setMustBeNew(expected == KeyResult.ABSENT && !call.getAllowTruncated());
            return target.inheritance().version(question.build(), lookup).exceptionallyCompose(problem -> {
                Failure failure = Replies.failure(problem);
                return failure.reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                        ? CompletableFuture.completedFuture(KeyMessages.problem(failure))
                        : CompletableFuture.failedFuture(problem);
            });
        }

        private CompletableFuture<PeerKeyResponse> refuse(Failure refusal, KeyQuery.Kind kind) {
            return kind == KeyQuery.Kind.INDEXED_VERSION
                    ? attempt(KeyQuery.Kind.VERSION)
                    : transactions
                            .makeFinal(refusal, call, request.partition(), view.image())
                            .thenCompose(definite -> reject(KeyMessages.problem(definite)));
        }

        private @Nullable Failure refusal(PeerKeyResponse found) {
            if (found.hasProblem()) {
                return QueueFailures.decode(found.getProblem());
            }
            KeyVersion version = found.getLatest().getVersion();
            boolean matches = expected == KeyResult.ABSENT ? version.getAbsent() : version.getOffset() == expected;
            return matches ? null : KeyFailures.conflict(version, expected);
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

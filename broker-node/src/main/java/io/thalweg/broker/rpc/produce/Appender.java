package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RefusalMapper;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProduceResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Checks a request, hands it to the runtime, and turns the outcome into what a client is told. Thread-safe. */
public final class Appender {

    /**
     * What became of a request.
     *
     * @param response the good answer, without correlation id; meaningless with a failure
     * @param failure why not, null when it went well
     */
    public record Outcome(
            ProduceResponse response, @Nullable Failure failure) {
        static Outcome failed(Failure failure) {
            return new Outcome(ProduceResponse.getDefaultInstance(), failure);
        }
    }

    private static final long UNREACHABLE_LOG_END = Long.MAX_VALUE;

    private final ProduceParts parts;
    private final BatchIntake intake;
    private final LongSupplier nanos;

    Appender(ProduceParts parts, BatchIntake intake, LongSupplier nanos) {
        this.parts = parts;
        this.intake = intake;
        this.nanos = nanos;
    }

    /**
     * @param wallMillis the wall clock, for create times of plain records
     * @param nanos a monotonic clock, for latencies
     */
    public static Appender of(ProduceParts parts, LongSupplier wallMillis, LongSupplier nanos) {
        return new Appender(parts, new BatchIntake(parts.view(), wallMillis), nanos);
    }

    /**
     * Calls {@code answer} once, now or later, on a thread that must not be blocked.
     *
     * @param writer identifies the stream or connection, whose batches keep their order within a partition
     */
    void append(ProduceCall call, TopicCheck rights, Object writer, Consumer<Outcome> answer) {
        AppendRequest request;
        try {
            rights.require(call.request().getTopicId(), call.request().getTopic());
            request = intake.read(call);
            if (request.batch().isTransactional()) {
                int shard = TransactionNumbers.shard(request.batch().transactionNumber());
                request = request.in(new TransactionalWrite(Enlistment.Kind.ADD, shard, rights.user()));
            }
        } catch (RejectedException e) {
            refuse(e.failure(), answer);
            return;
        }
        append(request, writer, answer);
    }

    /** As the other, for a request that is checked. */
    public void append(AppendRequest request, Object writer, Consumer<Outcome> answer) {
        if (usesReservedId(request)) {
            refuse(Failure.invalid("The producer id is reserved for dead letters; request one from a broker."), answer);
            return;
        }
        submit(request, writer, outcome -> {
            Failure failure = outcome.failure();
            if (failure != null) {
                parts.listener().onError(failure.reason());
            }
            answer.accept(outcome);
        });
    }

    /**
     * Appends for a {@link Forwarder}. Fails with a {@link RejectedException}, which is not counted here: the forwarder
     * may try again, and the broker that responds to the client counts the final failure.
     */
    public CompletableFuture<ProduceResponse> appendForwarded(AppendRequest request) {
        CompletableFuture<ProduceResponse> result = new CompletableFuture<>();
        // Each forwarded batch comes from a call of its own, and concurrent calls have no order.
        submit(request, result, outcome -> {
            Failure failure = outcome.failure();
            if (failure != null) {
                result.completeExceptionally(new RejectedException(failure));
            } else {
                result.complete(outcome.response());
            }
        });
        return result;
    }

    /** A dead letter with the same id would be dropped as a duplicate. */
    private boolean usesReservedId(AppendRequest request) {
        if (request.batch().producerId() < Forwarder.FIRST_RESERVED_PRODUCER_ID) {
            return false;
        }
        Topic topic = parts.view().image().topic(request.partition().topic());
        return topic != null && topic.config().acceptsDeadLetters();
    }

    private void submit(AppendRequest request, Object writer, Consumer<Outcome> answer) {
        RecordBatch batch = request.batch();
        ClusterImage image = parts.view().image();
        Topic topic = image.topic(request.partition().topic());
        Failure misplaced = batch.isTransactional() ? checkTransactional(request) : null;
        if (misplaced != null) {
            answer.accept(Outcome.failed(misplaced));
        } else if (batch.isErasure() && image.counters().featureLevel() < FeatureLevel.KEY_ERASURE) {
            answer.accept(Outcome.failed(Failure.of(
                    ErrorReason.ERROR_REASON_FEATURE_LEVEL_UNSUPPORTED,
                    "The records include the erasure of a key, which needs feature level " + FeatureLevel.KEY_ERASURE
                            + ". Upgrade this cluster, and finalize that level.")));
        } else if (topic != null && topic.config().isRestoring() && !batch.isCopy() && !batch.isControl()) {
            answer.accept(Outcome.failed(restoring(topic)));
        } else if (parts.budget().take(batch.length())) {
            Completion completion = new Completion(request, writer, topic, answer, nanos.getAsLong());
            parts.rewrites().run(request.partition(), writer, completion.isSlow(), completion);
        } else {
            answer.accept(Outcome.failed(parts.budget().exhausted()));
        }
    }

    /** A producer's record would take the offset of a restored one, and make the restore fail. */
    static Failure restoring(Topic topic) {
        return Failure.of(
                ErrorReason.ERROR_REASON_BROKER_NOT_READY,
                "Topic " + topic.name() + " is being restored. If the restore has stopped, resume it, or abandon it"
                        + " with `thalweg topic alter " + topic.name() + " --reset " + TopicConfig.RESTORING + "`.");
    }

    private static @Nullable Failure checkTransactional(AppendRequest request) {
        if (request.transaction() == null) {
            return Failure.invalid("A transactional batch needs a transactional id.");
        }
        return request.acks() == Acks.ALL ? null : Failure.invalid("A transactional batch needs acks=all.");
    }

    /** Answers for a batch that is over its user's quota and cannot wait. */
    void refuseOverQuota(Consumer<Outcome> answer) {
        refuse(
                new Failure(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "The user's quota is exceeded by too much to delay this batch; send it again later.",
                        Map.of("quota", "produce")),
                answer);
    }

    void refuse(Failure failure, Consumer<Outcome> answer) {
        parts.listener().onError(failure.reason());
        answer.accept(Outcome.failed(failure));
    }

    /** One batch from its admission to its outcome; running it hands the batch to its partition's loop. */
    private final class Completion implements Runnable, AppendListener {

        private final AppendRequest request;
        private final Object writer;
        private final TopicConfig config;
        private final Consumer<Outcome> answer;
        private final long startNanos;

        /** The topic, if the batch needs schema ids. */
        private final @Nullable Topic validating;

        /** The topic, if the keys of the batch must be checked and hashed. */
        private final @Nullable Topic indexing;

        private final @Nullable CompletableFuture<Boolean> dueAfterRetention;
        private final KeyOrderGate.@Nullable Passage passage;
        private final int partitionCount;
        private final long refreshesAtArrival;
        private @Nullable CompletableFuture<Boolean> refresh;
        private @Nullable Failure rejection;
        private @Nullable AppendRequest hashed;
        private @Nullable CompletableFuture<Void> admission;
        private int growthBytes;
        private int hashBytes;
        private boolean logAppendTime;

        Completion(
                AppendRequest request,
                Object writer,
                @Nullable Topic topic,
                Consumer<Outcome> answer,
                long startNanos) {
            this.request = request;
            this.writer = writer;
            this.config = topic == null ? TopicConfig.DEFAULT : topic.config();
            RecordBatch batch = request.batch();
            boolean checked = !batch.isCopy() && !batch.isControl() && !batch.isErasure();
            this.validating = config.schemaValidation().isEnabled() && checked ? topic : null;
            this.indexing = config.keyIndex() && !batch.isControl() && request.keys() == null ? topic : null;
            this.refreshesAtArrival = validating == null ? 0 : parts.schemaIds().refreshes();
            this.dueAfterRetention = topic == null ? null : parts.dueTimes().check(topic, batch);
            KeyOrderGate gate = parts.rewrites().orderGate();
            this.passage = topic == null || gate == null ? null : gate.open(topic, request);
            this.partitionCount = topic == null ? 0 : topic.partitions().size();
            this.answer = answer;
            this.startNanos = startNanos;
        }

        boolean isSlow() {
            return StoredForm.needsRewrite(request.batch(), config)
                    || ((validating != null || indexing != null || (passage != null && passage.readsKeys()))
                            && request.batch().codecId() != Codec.NONE.id());
        }

        @Override
        public void run() {
            AppendRequest prepared;
            try {
                requireTimeLeft();
                if (!checkDueTimes() || (validating != null && !checkSchemaIds(validating))) {
                    return;
                }
                CompletableFuture<?> obstacle = passage == null
                        ? null
                        : passage.obstacle(() -> parts.rewrites().isFollowed(request.partition(), writer));
                if (obstacle != null) {
                    parts.rewrites().suspend(request.partition(), writer, this, obstacle);
                    return;
                }
                AppendRequest checked = indexing == null ? request : admit(indexing);
                if (checked == null) {
                    return;
                }
                prepared = prepare(counted(checked));
            } catch (RejectedException e) {
                fail(e.failure());
                return;
            } catch (RuntimeException e) {
                fail(Failure.of(ErrorReason.ERROR_REASON_INTERNAL, "The batch could not be encoded again."));
                throw e;
            }
            parts.partitions().append(rejection == null ? prepared : prepared.atLogEnd(UNREACHABLE_LOG_END), this);
        }

        /**
         * Returns false if the batch waits for a newer image, and will run again.
         *
         * <p>An invalid batch of an idempotent producer may be the retry of one that was stored before the topic or its
         * subject changed. It therefore goes to the leader, with a precondition that cannot hold: the leader
         * acknowledges a duplicate, and rejects any other batch.
         */
        private boolean checkSchemaIds(Topic topic) throws RejectedException {
            var problem = refresh == null
                    ? parts.schemaIds().check(topic, request.batch())
                    : parts.schemaIds().recheck(topic, request.batch(), refresh.getNow(false));
            if (problem == null) {
                return true;
            }
            if (problem.needsRefresh() && refresh == null) {
                refresh = parts.schemaIds().refreshAfter(refreshesAtArrival);
                parts.rewrites().suspend(request.partition(), writer, this, refresh);
                return false;
            }
            rejectUnlessStored(problem.failure());
            return true;
        }

        /** As {@link #checkSchemaIds}, but the batch may wait for the coordinators of the queues. */
        private boolean checkDueTimes() throws RejectedException {
            if (dueAfterRetention != null && !dueAfterRetention.isDone()) {
                parts.rewrites().suspend(request.partition(), writer, this, dueAfterRetention);
                return false;
            }
            if (dueAfterRetention != null && dueAfterRetention.join()) {
                rejectUnlessStored(DueTimeCheck.failure(config, request.batch()));
            }
            return true;
        }

        /** Returns the request with the hashes of its keys; null if it waits for the index, and will run again. */
        private @Nullable AppendRequest admit(Topic topic) throws RejectedException {
            if (hashed == null) {
                hashed = checkKeys(topic);
                boolean misplaced = request.batch().isCopy() && hashed.keys() == null;
                admission = parts.rewrites()
                        .indexGate()
                        .admit(topic, request.partition().index(), misplaced);
            }
            if (admission != null && !admission.isDone()) {
                parts.rewrites().suspend(request.partition(), writer, this, admission);
                return null;
            }
            if (admission != null && admission.isCompletedExceptionally()) {
                throw new RejectedException(Failure.of(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "The broker could not record that the copy has misplaced keys; send it again later."));
            }
            return hashed;
        }

        /** Gives the request the partition count of its keys, which the partition's loop compares with its own. */
        private AppendRequest counted(AppendRequest checked) {
            return checked.claim().count() != KeyClaim.UNSTATED
                    ? checked
                    : checked.withPartitionCount(passage == null ? partitionCount : passage.inferredCount());
        }

        /** A copy is stored wherever its source had it. */
        private AppendRequest checkKeys(Topic topic) throws RejectedException {
            try {
                return KeyPlacement.check(topic, request);
            } catch (RejectedException e) {
                if (!request.batch().isCopy()) {
                    rejectUnlessStored(e.failure());
                }
                return request;
            }
        }

        private void rejectUnlessStored(Failure failure) throws RejectedException {
            if (!request.batch().hasProducer()) {
                throw new RejectedException(failure);
            }
            rejection = failure;
        }

        private void requireTimeLeft() throws RejectedException {
            if (isSlow() && waitedMillis() >= request.timeoutMillis()) {
                throw new RejectedException(Failure.of(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "The batch waited too long for the broker to apply the topic's compression.type,"
                                + " message.timestamp.type, key.index or schema validation; send it again later."));
            }
        }

        private AppendRequest prepare(AppendRequest checked) throws RejectedException {
            RecordBatch sent = request.batch();
            RecordBatch stored = StoredForm.of(sent, BatchIntake.seed(request.partition()), config);
            logAppendTime = stored.hasLogAppendTime();
            BatchKeys keys = checked.keys();
            if (keys != null) {
                if (!parts.budget().take((long) keys.count() * Long.BYTES)) {
                    throw new RejectedException(parts.budget().exhausted());
                }
                hashBytes = keys.count() * Long.BYTES;
            }
            int growth = stored.length() - sent.length();
            if (growth > 0) {
                if (!parts.budget().take(growth)) {
                    throw new RejectedException(parts.budget().exhausted());
                }
                growthBytes = growth;
                parts.rewrites().grow(request.partition(), growth);
            }
            return stored == sent ? checked : checked.withBatch(stored);
        }

        private long waitedMillis() {
            return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - startNanos);
        }

        private void release() {
            if (growthBytes > 0) {
                parts.rewrites().grow(request.partition(), -growthBytes);
            }
            parts.budget().giveBack((long) request.batch().length() + growthBytes + hashBytes);
        }

        private void fail(Failure failure) {
            release();
            answer.accept(Outcome.failed(failure));
        }

        @Override
        public void appended(Appended outcome) {
            release();
            parts.listener()
                    .onAppended(
                            request.partition().topic(),
                            request.batch().recordCount(),
                            request.batch().length(),
                            nanos.getAsLong() - startNanos);
            answer.accept(new Outcome(
                    ProduceResponse.newBuilder()
                            .setBaseOffset(outcome.baseOffset())
                            .setLeaderEpoch(outcome.leaderEpoch())
                            .setAppendTimeMillis(outcome.appendTimeMillis())
                            .setDuplicate(outcome.duplicate())
                            .setLogAppendTime(logAppendTime)
                            .build(),
                    null));
        }

        @Override
        public void refused(Refusal refusal) {
            Failure failure = RefusalMapper.failure(refusal, request.partition(), parts.hints());
            boolean isNew = failure.reason() == ErrorReason.ERROR_REASON_LOG_END_MISMATCH;
            fail(rejection != null && isNew ? rejection : failure);
        }
    }
}

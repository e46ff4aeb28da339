package io.thalweg.broker.rpc.fetch;

import io.grpc.stub.ServerCallStreamObserver;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RefusalMapper;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.SerialTask;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchResponse;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One unary fetch that may wait for data. It reads at once, after each wake-up, and when the wait is over, on one
 * reader thread at a time. Over the user's quota it waits first; if that would outlast the call, it answers in time,
 * without batches. It waits for the {@link ResponseBudget} in the same way.
 */
final class UnaryFetch {

    private static final Logger LOG = LoggerFactory.getLogger(UnaryFetch.class);

    private static final int USUAL_BYTES = 1 << 20;
    private static final int MOST_BYTES = 8 << 20;
    private static final int LONGEST_WAIT_MILLIS = 30_000;

    private final FetchRequest request;
    private final PartitionId partition;
    private final ServerCallStreamObserver<FetchResponse> client;
    private final FetchParts parts;
    private final TopicCheck rights;
    private final Throttle throttle;
    private final SerialTask task;
    private final ResponseBudget.Account responses;
    private final Runnable onRoom;
    private volatile boolean waitIsOver;
    private volatile boolean patienceIsOver;
    private volatile boolean cancelled;

    // Of the working thread:
    private @Nullable Subscription subscription;
    private @Nullable ScheduledFuture<?> timeout;
    private @Nullable ScheduledFuture<?> patience;
    private long patienceNanos;
    private boolean answered;

    UnaryFetch(
            FetchRequest request,
            PartitionId partition,
            ServerCallStreamObserver<FetchResponse> client,
            FetchParts parts,
            TopicCheck rights,
            Caller caller) {
        this.request = request;
        this.partition = partition;
        this.client = client;
        this.parts = parts;
        this.rights = rights;
        this.throttle = caller.throttle(Direction.FETCH);
        this.responses = ResponseBudget.current(caller);
        this.waitIsOver = request.getMaxWaitMillis() <= 0;
        this.task = SerialTask.on(parts.readers(), this::readSafely);
        this.onRoom = task::signal;
        client.setOnCancelHandler(() -> {
            cancelled = true;
            task.signal();
        });
    }

    /** @param patienceNanos how long a quota may keep the call waiting */
    void start(long patienceNanos) {
        this.patienceNanos = patienceNanos;
        task.signal();
    }

    private void readSafely() {
        if (answered) {
            return;
        }
        try {
            read();
        } catch (RejectedException e) {
            fail(e.failure());
        } catch (RuntimeException e) {
            LOG.error("a fetch of {} failed", partition, e);
            fail(Failure.of(ErrorReason.ERROR_REASON_INTERNAL, "The broker failed to read: " + e.getMessage()));
        }
    }

    private void read() throws RejectedException {
        if (cancelled) {
            release();
            return;
        }
        rights.require(request.getTopicId(), request.getTopic());
        boolean throttled = throttle.waitNanos() > 0;
        if (throttled && !patienceIsOver) {
            limitWait();
            throttle.later(task::signal);
            return;
        }
        boolean last = waitIsOver || patienceIsOver;
        OptionalLong epoch =
                request.hasPositionEpoch() ? OptionalLong.of(request.getPositionEpoch()) : OptionalLong.empty();
        int maxBytes = throttle.portion(responses.portion(maxBytes()));
        long cleanedEnd = isForCut() ? parts.partitions().cleanedEnd(partition) : 0;
        parts.partitions()
                .read(partition, request.getOffset(), epoch, maxBytes, ByteBuffer::allocate, mode())
                .dispatch(
                        data -> {
                            boolean lacksMemory = data.bytes() > 0 && !responses.admits(data.bytes(), onRoom);
                            if (lacksMemory && !patienceIsOver) {
                                limitWait();
                            } else if (throttled || lacksMemory) {
                                answer(FetchAnswers.withoutBatches(data));
                            } else if (data.bytes() > 0 || last) {
                                send(data, maxBytes, cleanedEnd);
                            } else {
                                await();
                            }
                        },
                        refusal -> refuse(refusal, last));
    }

    /** The records of a load exist, so even a fetch without a wait time waits for them, unless the load is slow. */
    private void refuse(Refusal refusal, boolean last) {
        if (refusal instanceof Refusal.Loading loading && !loading.slow()) {
            loading.progress().thenRun(task::signal);
        } else if (refusal instanceof Refusal.Loading && !last) {
            await();
        } else {
            fail(RefusalMapper.failure(refusal, partition, parts.hints()));
        }
    }

    private void send(CommittedBatches read, int maxBytes, long cleanedEndBefore) {
        CommittedBatches stored =
                isForCut() ? read : Objects.requireNonNullElse(NativeBatches.withoutMarks(read, partition), read);
        CommittedBatches data = !request.getAsStored() && NativeBatches.needConversion(stored)
                ? NativeBatches.convert(stored, partition, request.getOffset(), maxBytes, parts.listener())
                : stored;
        parts.listener().onFetched(partition.topic(), data.records(), data.bytes());
        if (isForCut()) {
            // A cleaning may have ended during the read, or retention may have deleted the clean section.
            long cleanedEnd = Math.max(cleanedEndBefore, parts.partitions().cleanedEnd(partition));
            answer(FetchAnswers.forCut(data, request.getOffset() < cleanedEnd ? cleanedEnd : 0));
        } else {
            answer(FetchAnswers.of(data));
        }
    }

    private boolean isForCut() {
        return request.getForCut() && request.getAsStored();
    }

    private ReadMode mode() {
        if (isForCut()) {
            return request.getReadUncommitted() ? ReadMode.UNABORTED : ReadMode.KAFKA_COMMITTED;
        }
        return NativeBatches.mode(request.getReadUncommitted());
    }

    private int maxBytes() {
        return request.getMaxBytes() <= 0 ? USUAL_BYTES : Math.min(request.getMaxBytes(), MOST_BYTES);
    }

    private void answer(FetchResponse response) {
        release();
        throttle.charge(response.getBatches().size());
        client.onNext(response);
        client.onCompleted();
    }

    private void fail(Failure failure) {
        release();
        parts.listener().onError(failure.reason());
        client.onError(StatusMapper.exception(failure));
    }

    private void limitWait() {
        if (patience == null) {
            Runnable giveUp = () -> {
                patienceIsOver = true;
                task.signal();
            };
            patience = parts.timer().schedule(giveUp, patienceNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void await() {
        if (subscription != null) {
            return;
        }
        subscription = parts.partitions().onCommitted(partition, task::signal);
        timeout = parts.timer()
                .schedule(
                        () -> {
                            waitIsOver = true;
                            task.signal();
                        },
                        Math.min(request.getMaxWaitMillis(), LONGEST_WAIT_MILLIS),
                        TimeUnit.MILLISECONDS);
        task.signal();
    }

    private void release() {
        answered = true;
        responses.stopWaiting(onRoom);
        if (subscription != null) {
            subscription.close();
        }
        if (patience != null) {
            patience.cancel(false);
        }
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}

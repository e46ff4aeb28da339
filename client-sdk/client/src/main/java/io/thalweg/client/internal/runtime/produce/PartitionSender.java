package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.Verdict;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.routing.TopicRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the batches of one partition in order. A batch is filled, waits until the limits allow it to be sent, is in
 * flight, and is then acknowledged or failed. After a failed attempt, no new batch is sent until all in-flight batches
 * have been resent. Retries use identical bytes, so that the leader can detect duplicates.
 *
 * <p>These limits apply:
 *
 * <ul>
 *   <li>in flight per partition: 16 batches and 4 MiB, but at least two batches ({@link Outstanding});
 *   <li>in flight per broker: 2,048 batches ({@link BrokerConnection}), and 32 that were sent before they were full
 *       ({@link PartialBatchLimiter});
 *   <li>buffered per producer: the amount that brokers acknowledge in 100 ms, or more if latency is high, and at least
 *       2 MiB ({@link InFlightLimit});
 *   <li>buffered per producer, as a hard limit: {@code bufferMemory} ({@link MemoryBudget}).
 * </ul>
 *
 * <p>This class decides which batch to send next. {@link SequenceRecovery} decides how to continue after a failure,
 * {@link DeliveryDeadline} when to give up, and {@link DeliveryErrors} which error the application receives. Confined
 * to the send loop.
 */
final class PartitionSender implements PartialBatchLimiter.Sender {
    /** A partial batch waits for the answer to the one before, but no longer than this. */
    private static final long PARTIAL_WAIT_NANOS = 5_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionSender.class);

    private final SendLoop loop;
    private final TopicPartition partition;
    private final UUID topicId;
    private final Outstanding outstanding;
    private final DeliveryErrors errors;
    private final SequenceRecovery recovery;
    private final DeliveryDeadline deadline;
    private final ProducerMeters.OfTopic meters;
    private PartitionQueue queue;
    /** The number of partitions by which the keys of all batches were placed. */
    private int partitionCount;
    /** Set from the growth of the topic until no batch depends on the former count. */
    private @Nullable Repartitioning repartitioning;
    /** Where the last batch went. */
    private @Nullable BrokerConnection connection;
    /** The broker that has too many partial batches in flight to get one of this partition now. */
    private @Nullable BrokerConnection limitedBy;

    private long leaderEpoch = -1;
    private long lastProgressNanos;
    private long stalledBytes;
    private boolean timerSet;
    private boolean flushing;

    /** @param topicId the one topic whose partition this is, whatever topic has its name later */
    PartitionSender(SendLoop loop, PartitionQueue queue, UUID topicId) {
        this.loop = loop;
        this.queue = queue;
        this.partition = queue.partition();
        this.topicId = topicId;
        this.meters = loop.meters().of(partition.topic());
        this.outstanding = new Outstanding(loop.settings().delivery().idempotent());
        this.errors = new DeliveryErrors(loop, partition);
        this.recovery = new SequenceRecovery(loop, this, new BatchSeed(topicId, partition.partition()), errors);
        this.deadline = new DeliveryDeadline(loop, this, recovery, errors);
        this.lastProgressNanos = loop.now();
    }

    boolean isIdle() {
        return outstanding.isEmpty() && queue.isEmpty();
    }

    Outstanding outstanding() {
        return outstanding;
    }

    PartitionQueue queue() {
        return queue;
    }

    private long heldBytes() {
        return outstanding.reservedBytes() + queue.reservedBytes();
    }

    /** Bytes that other partitions must not wait for: what was held when the leader was silent, and is still held. */
    long stalledBytes() {
        return stalledBytes == 0 ? 0 : Math.min(stalledBytes, heldBytes());
    }

    /**
     * Everything held is stalled if nothing was acknowledged since that time, because the leader is silent or there is
     * none. A partial batch that the limiter holds back waits for the whole broker, not for answers of this partition.
     * A leader that throttles is not silent: the application must wait for it, or records would expire in the queue.
     */
    void updateStalled(long sinceNanos) {
        BrokerConnection awaited = outstanding.isEmpty() ? limitedBy : null;
        boolean brokerAnswers = awaited != null && awaited.lastProgressNanos() - sinceNanos >= 0;
        if (isIdle() || isThrottled()) {
            stalledBytes = 0;
        } else if (lastProgressNanos - sinceNanos < 0 && !brokerAnswers) {
            stalledBytes = heldBytes();
        }
    }

    private boolean isThrottled() {
        PartitionRoute route = loop.view().route(partition);
        return route != null
                && route.address() != null
                && loop.connection(route.address()).isThrottled();
    }

    /** Sends without waiting for batches to fill, until the queue is empty. */
    void flush() {
        flushing = !queue.isEmpty();
        pump();
    }

    /** The topic has grown, and the queue is closed. Sends what is left, and returns what the leader rejects. */
    void drainFor(Repartitioning growth) {
        repartitioning = growth;
        flush();
    }

    /** Continues the sequence with the queue for this partition count. No batch that is left was placed by key. */
    void continueWith(PartitionQueue next, int count) {
        if (!next.equals(queue)) {
            next.putBack(takeWaiting());
            queue = next;
        }
        partitionCount = count;
    }

    private void returnMisplaced(Repartitioning growth) {
        List<ProducerBatch> unstored = new ArrayList<>(recovery.recallMisplaced());
        if (!unstored.isEmpty()) {
            unstored.addAll(takeWaiting());
            growth.takeBack(unstored);
        }
    }

    private void reportIfDrained() {
        Repartitioning growth = repartitioning;
        if (growth != null
                && outstanding.snapshot().stream().noneMatch(ProducerBatch::isPlacedByKey)
                && queue.snapshot().stream().noneMatch(ProducerBatch::isPlacedByKey)) {
            repartitioning = null;
            growth.drained();
        }
    }

    /** Sends whatever may be sent now. Called whenever something changed. */
    @Override
    public void pump() {
        BrokerConnection limitedBefore = limitedBy;
        limitedBy = null;
        try {
            if (repartitioning != null) {
                returnMisplaced(repartitioning);
            }
            sendWhatMayGo();
        } catch (RuntimeException | Error e) {
            LOG.error("records for {} cannot be sent; this is a bug", partition, e);
            failAll(ThalwegException.from(e));
        }
        if (limitedBefore != null && limitedBefore != limitedBy) {
            limitedBefore.partialBatches().stopWaiting(this);
        }
        reportIfDrained();
        if (isObstructed()) {
            loop.checks().hurry();
        }
    }

    /** Whether a batch waits for more than its response or its timer, or the broker's next partial batch would. */
    private boolean isObstructed() {
        return outstanding.isRewinding()
                || limitedBy != null
                || (!timerSet && queue.waiting() > 0)
                || (connection != null && !connection.partialBatches().hasRoom());
    }

    /** Returns the age of the oldest batch, or 0 if there is none. */
    long oldestAgeNanos(long nowNanos) {
        ProducerBatch oldest =
                outstanding.isEmpty() ? queue.peek() : outstanding.snapshot().get(0);
        return oldest == null ? 0 : nowNanos - oldest.createdNanos();
    }

    /** Pumps after that time, or earlier if that is due already. */
    void pumpAfter(long nanos) {
        if (!timerSet) {
            timerSet = true;
            loop.afterNanos(nanos, () -> {
                timerSet = false;
                pump();
            });
        }
    }

    private void sendWhatMayGo() {
        TopicRoute topic = loop.view().topic(partition.topic());
        if (topic == null || !topic.id().equals(topicId) || isIdle()) {
            return;
        }
        BrokerConnection leader = followLeader();
        if (!outstanding.isRewinding() || resend(leader)) {
            sendNew(topic, leader);
        }
    }

    /** Sends everything in flight again; false while it is not done. */
    private boolean resend(@Nullable BrokerConnection leader) {
        if (!recovery.prepareResend()) {
            return false;
        }
        for (ProducerBatch batch : outstanding.snapshot()) {
            if (leader == null || !leader.prepareFor(this)) {
                return false;
            }
            if (!batch.isSent()) {
                meters.retried();
                recovery.resent();
                transmit(leader, batch);
            }
        }
        outstanding.rewound();
        return true;
    }

    private void sendNew(TopicRoute topic, @Nullable BrokerConnection leader) {
        while (outstanding.hasRoom()) {
            if (queue.isEmpty()) {
                flushing = false;
                return;
            }
            if (leader == null || !recovery.identify() || !leader.prepareFor(this)) {
                return;
            }
            if (!outstanding.isEmpty() && !leader.allowsPipelining()) {
                return; // the partition's next response pumps this sender
            }
            deadline.expireWaiting(loop.sentBeforeDeadline());
            ProducerBatch oldest = queue.peek();
            if (oldest != null && oldest.isCompressing()) {
                return; // the compressing thread pumps this sender
            }
            boolean full = queue.waiting() > 1;
            ProducerBatch batch = queue.take(!full && partialIsDue() && admitPartial(leader));
            if (batch == null) {
                return;
            }
            if (batch.isOutdated(topic)) {
                queue.putBack(batch.rebatch(topic, loop::refuse));
            } else if (seal(batch)) {
                sendFirst(leader, batch, !full);
            }
        }
    }

    /** Whether a partial batch has waited long enough for more records. If not, a timer looks again. */
    private boolean partialIsDue() {
        ProducerBatch oldest = queue.peek();
        long wait = Math.max(loop.lingerNanos(), outstanding.isEmpty() ? 0 : PARTIAL_WAIT_NANOS);
        if (flushing || wait == 0 || oldest == null) {
            return true;
        }
        long left = oldest.createdNanos() + wait - loop.now();
        if (left > 0) {
            pumpAfter(left);
        }
        return left <= 0;
    }

    /** Lets a partial batch go beside those of other partitions. If it may not, the limiter pumps this sender later. */
    private boolean admitPartial(BrokerConnection leader) {
        boolean admitted = flushing || leader.partialBatches().admit(this);
        limitedBy = admitted ? null : leader;
        return admitted;
    }

    /** Compresses a batch. If that fails, the batch fails, and the next one gets its sequence. */
    private boolean seal(ProducerBatch batch) {
        try {
            recovery.seal(batch);
            return true;
        } catch (RuntimeException | Error e) {
            outstanding.unstamp(batch.count());
            loop.fail(batch, errors.notCompressed(e));
            return false;
        }
    }

    private void sendFirst(BrokerConnection leader, ProducerBatch batch, boolean partial) {
        long now = loop.now();
        if (outstanding.isEmpty()) {
            lastProgressNanos = now;
        }
        if (partial) {
            if (leader.partialBatches().isResumed(this)) {
                batch.waitedUntil(now);
            }
            leader.partialBatches().sent(batch, now);
        }
        outstanding.add(batch);
        transmit(leader, batch);
    }

    private void transmit(BrokerConnection leader, ProducerBatch batch) {
        connection = leader;
        leader.send(this, batch, loop.command(topicId, partition.partition(), batch, partitionCount));
    }

    /**
     * Returns the connection to the leader, or null while there is none. The view changes on another thread, so any
     * pump may be the first to see a new leader. It looks once: all batches in flight are on one connection.
     */
    private @Nullable BrokerConnection followLeader() {
        PartitionRoute route = loop.view().route(partition);
        if (route == null || route.address() == null) {
            return null;
        }
        if (route.leaderEpoch() > leaderEpoch) {
            leaderEpoch = route.leaderEpoch();
            recovery.retryNow();
        }
        BrokerConnection old = connection;
        if (old != null && !old.broker().equals(route.address())) {
            leave(old);
        }
        return loop.connection(route.address());
    }

    /** The outcome of one attempt. */
    void answered(ProducerBatch batch, long baseOffset, @Nullable BrokerError error) {
        batch.unsent(error != null && error.reason().outcomeUnknown());
        if (error == null) {
            succeeded(batch, baseOffset);
        } else {
            failed(batch, errors.named(error));
        }
        if (queue.waiting() > 0 && loop.compression(partition.topic()) != Compression.NONE) {
            loop.look(queue); // the other responses that have arrived must not wait for compression
        } else {
            pump();
        }
    }

    private void succeeded(ProducerBatch batch, long baseOffset) {
        recovery.succeeded();
        errors.attemptSucceeded();
        lastProgressNanos = loop.now();
        stalledBytes = Math.max(0, stalledBytes - batch.reservedBytes());
        outstanding.succeeded(batch);
        meters.acknowledged(batch, lastProgressNanos, loop.callbacks()::run);
        loop.succeed(batch, partition, baseOffset);
    }

    private void failed(ProducerBatch batch, BrokerError error) {
        errors.attemptFailed(error);
        if (error.reason() == ErrorReason.PARTITIONS_CHANGED) {
            batch.markMisplaced(); // it is sent again until the metadata has the new count
            recovery.failed();
            return;
        }
        switch (verdict(error)) {
            case GIVE_UP -> fail(batch, DeliveryErrors.failure(batch.maybeStored(), error.toException()));
            case SEQUENCE -> recovery.refusedSequence(batch, connection);
            case ELSEWHERE, AGAIN -> {
                loop.hint(topicId, partition, error);
                recovery.failed();
            }
        }
    }

    /**
     * A broker may not have heard of a new topic yet, and an internal error may pass. If the topic was deleted, the
     * send loop takes the records back, perhaps after this answer.
     */
    private static Verdict verdict(BrokerError error) {
        boolean maybeTemporary =
                error.reason() == ErrorReason.TOPIC_NOT_FOUND || error.reason() == ErrorReason.INTERNAL;
        return maybeTemporary ? Verdict.AGAIN : Verdict.of(error);
    }

    /** The leader has changed: ignores answers of the old one. The batches in flight are sent again to the new one. */
    private void leave(BrokerConnection old) {
        for (ProducerBatch batch : outstanding.snapshot()) {
            if (batch.isSent()) {
                old.forget(batch);
                batch.unsent(true);
                outstanding.failedForNow();
            }
        }
    }

    /** Fails the records whose time is over, and those that wait in vain. */
    void expire() {
        if (isIdle()) {
            return;
        }
        deadline.failRefused();
        deadline.expire(loop.sentBeforeDeadline());
        pump();
    }

    /** Takes back all records without an outcome, in order. Their topic was deleted, so sending them again is safe. */
    List<TopicQueue.Waiting> giveBack() {
        List<TopicQueue.Waiting> all = new ArrayList<>();
        for (ProducerBatch batch : outstanding.takeAll()) {
            if (batch.isSent() && connection != null) {
                connection.detach(batch);
            }
            var attempt = new TopicQueue.Attempt(topicId, batch);
            batch.entries().forEach(entry -> all.add(entry.after(attempt)));
            batch.dissolve();
        }
        for (ProducerBatch waiting : takeWaiting()) {
            all.addAll(waiting.entries());
            waiting.dissolve();
        }
        pump();
        return all;
    }

    /** Fails everything, in flight or not, but nothing that the application sends on hearing of it. */
    void failAll(ThalwegException cause) {
        List<ProducerBatch> waiting = takeWaiting();
        failInFlight(cause);
        waiting.forEach(batch -> loop.fail(batch, cause));
        reportIfDrained();
    }

    private List<ProducerBatch> takeWaiting() {
        List<ProducerBatch> waiting = new ArrayList<>();
        for (ProducerBatch batch = queue.take(true); batch != null; batch = queue.take(true)) {
            waiting.add(batch);
        }
        return waiting;
    }

    void failInFlight(ThalwegException cause) {
        for (ProducerBatch batch : outstanding.snapshot()) {
            boolean maybeStored = batch.isSent() || batch.maybeStored();
            fail(batch, DeliveryErrors.failure(maybeStored, cause));
        }
    }

    /** Fails a batch in flight. */
    void fail(ProducerBatch batch, ThalwegException cause) {
        forget(batch);
        outstanding.abandon(batch);
        recovery.abandoned();
        loop.fail(batch, cause);
    }

    /** An answer is of no more interest. */
    private void forget(ProducerBatch batch) {
        BrokerConnection from = connection;
        if (batch.isSent() && from != null) {
            from.forget(batch);
        }
    }
}

package io.thalweg.broker.runtime.share;

import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.LockGrant;
import io.thalweg.broker.share.OffsetRange;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.SharePartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests for records of one state, in order of arrival. Used only on the share thread. A request waits:
 *
 * <ul>
 *   <li>until the coordinator has confirmed the state, if it has not done so recently;
 *   <li>for the broker's lease, during its grace period;
 *   <li>for one read, if that may add to the records that it would get;
 *   <li>for further reads while it would get nothing, up to where the log ended at its arrival, or until
 *       {@link #MAX_READS} have found only records that must wait;
 *   <li>until its locks are stored, if the next owner is to inherit them.
 * </ul>
 */
final class Deliveries {
    /** Without a dead-letter topic, a record of a damaged batch counts as a failed delivery this often. */
    static final int DAMAGED_RETRY_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(Deliveries.class);
    private static final long MEMORY_RETRY_MILLIS = 10;
    private static final int MAX_READS = 32;

    private final LeaderContext context;
    private final ShareKey key;
    private final SharePartition partition;
    private final RecordSource source;
    private final StateWriter writer;
    private final long leaderEpoch;

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final ArrayDeque<Reserved> reserved = new ArrayDeque<>();
    private long requiredTicket;
    private long undeliveredFrom;
    private long logAtMillis = Long.MIN_VALUE;
    private boolean waitsForMemory;

    /** A request, with the required ticket and the source's end and finished reads at its arrival. */
    private record Waiting(ShareRequest.Acquire request, long ticket, long logEnd, long finishedReads) {}

    private record Reserved(ShareRequest.Acquire request, LockGrant grant, Selection selection) {}

    Deliveries(
            LeaderContext context,
            ShareKey key,
            SharePartition partition,
            RecordSource source,
            StateWriter writer,
            long leaderEpoch) {
        this.context = context;
        this.key = key;
        this.partition = partition;
        this.source = source;
        this.writer = writer;
        this.leaderEpoch = leaderEpoch;
        this.requiredTicket = partition.startTicket();
        this.undeliveredFrom = partition.readPosition();
    }

    void add(ShareRequest.Acquire request) {
        waiting.add(new Waiting(request, requiredTicket, source.end(), source.finishedReads()));
        source.unpackAll(request.wanted.member() == null || !request.wanted.mayExceed());
    }

    /** Delivers nothing to later requests until the coordinator has confirmed the state again. */
    void verifyFirst() {
        requiredTicket = partition.requestWrite();
    }

    /** Gives no further records to the requests of a member whose session has ended. */
    void cancel(String member) {
        for (Waiting next : waiting) {
            if (member.equals(next.request().wanted.member())) {
                respondEmpty(next.request());
            }
        }
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    long deadlineMillis() {
        return waitsForMemory ? context.millis() + MEMORY_RETRY_MILLIS : Long.MAX_VALUE;
    }

    /** Whether the settings are recent enough to add records for waiters. */
    boolean isVerified() {
        return partition.isStored(requiredTicket) && writer.isConfirmed();
    }

    /** Fails the requests if there is a refusal. */
    void step(@Nullable ShareException refusal) {
        while (!reserved.isEmpty() && isReady(reserved.element())) {
            Reserved next = reserved.remove();
            context.reservedBytes -= next.selection().bytes();
            if (refusal == null && !next.request().isDone()) {
                deliver(next.request(), next.grant(), next.selection());
            } else {
                next.request().fail(refusal == null ? Refusals.timedOut() : refusal);
                unlock(next.grant());
            }
        }
        waitsForMemory = false;
        while (!waiting.isEmpty()) {
            Waiting next = waiting.element();
            if (refusal != null || next.request().isDone()) {
                next.request().fail(refusal == null ? Refusals.timedOut() : refusal);
            } else if (!mayDeliver(next) || !serve(next)) {
                return;
            }
            waiting.remove();
        }
    }

    private boolean isReady(Reserved next) {
        return partition.isStored(next.grant().ticket()) || next.request().isDone();
    }

    private boolean mayDeliver(Waiting next) {
        // Each state may have one reservation, so that a group whose coordinator is slow does not stall the others.
        waitsForMemory = !reserved.isEmpty() && context.reservedBytes >= context.limits.cacheBytes();
        return !waitsForMemory && partition.isStored(next.ticket()) && writer.isConfirmed();
    }

    /** Returns false if the request must wait for a read. */
    private boolean serve(Waiting next) {
        AcquireRequest wanted = next.request().wanted;
        Selection selection;
        boolean unread;
        do {
            unread = source.supply(wanted.maxRecords()) && partition.readPosition() < next.logEnd();
            selection = Selection.of(partition, source, wanted, undeliveredFrom, context.now());
        } while (setAside(selection) || selection.removedAny());
        boolean defers =
                partition.settings().scheduled() || partition.schedule().records() > 0;
        boolean searches = (source.index().step(wanted.maxRecords()) || unread)
                && (!defers || source.finishedReads() - next.finishedReads() < MAX_READS);
        boolean readHelps = (searches || selection.needsRead()) && !selection.isFull() && !source.isPaused();
        if (readHelps && (selection.ranges().isEmpty() || source.finishedReads() == next.finishedReads())) {
            return false;
        }
        if (selection.ranges().isEmpty()) {
            respondEmpty(next.request());
            return true;
        }
        LockGrant grant = lock(selection.ranges(), wanted.member(), wanted.lockMillis());
        if (grant.ticket() == 0) {
            deliver(next.request(), grant, selection);
        } else {
            reserved.add(new Reserved(next.request(), grant, selection));
            context.reservedBytes += selection.bytes();
        }
        return true;
    }

    private LockGrant lock(List<OffsetRange> ranges, @Nullable String member, int lockMillis) {
        undeliveredFrom =
                Math.max(undeliveredFrom, ranges.get(ranges.size() - 1).last() + 1);
        return partition.acquire(ranges, member, lockMillis, context.now());
    }

    private void deliver(ShareRequest.Acquire request, LockGrant grant, Selection selection) {
        List<LockGrant.Locked> locked = partition.deliver(grant, context.now());
        for (LockGrant.Locked range : locked) {
            context.counters.delivered += range.last() - range.first() + 1;
        }
        respond(request, grant.lockMillis(), selection.partsOf(locked));
        source.readAhead();
    }

    private void respondEmpty(ShareRequest.Acquire request) {
        int lockMillis = request.wanted.lockMillis();
        respond(request, lockMillis > 0 ? lockMillis : partition.settings().lockMillis(), List.of());
    }

    private void respond(ShareRequest.Acquire request, int lockMillis, List<Acquired.Part> parts) {
        request.complete(new Acquired(partition.stateEpoch(), partition.ownerEpoch(), leaderEpoch, lockMillis, parts));
    }

    private void unlock(LockGrant grant) {
        report(grant, ShareOutcome.UNLOCK, OptionalInt.empty(), "");
    }

    /** Fails the records of a damaged batch as a worker would. Returns whether there were any. */
    private boolean setAside(Selection selection) {
        if (selection.damaged().isEmpty()) {
            return false;
        }
        boolean hasTopic = partition.settings().deadLetterTopic() != null;
        if (context.millis() >= logAtMillis) {
            logAtMillis = context.millis() + DAMAGED_RETRY_MILLIS;
            LOG.warn(
                    "Cannot deliver offsets {} to {} to {}, because their batch is damaged: {}. {}",
                    selection.damaged().get(0).first(),
                    selection.damaged().get(0).last(),
                    context.describe(key),
                    selection.damage(),
                    hasTopic
                            ? "They become dead letters without content."
                            : "They count as failed deliveries. To finish them, give the group a dead-letter topic.");
        }
        LockGrant grant = lock(selection.damaged(), null, 0);
        report(
                grant,
                hasTopic ? ShareOutcome.REJECT : ShareOutcome.RELEASE,
                OptionalInt.of(DAMAGED_RETRY_MILLIS),
                "The batch is damaged: " + selection.damage());
        return !grant.ranges().isEmpty();
    }

    private void report(LockGrant grant, ShareOutcome outcome, OptionalInt delayMillis, String message) {
        List<Acknowledgement> outcomes = new ArrayList<>();
        for (LockGrant.Locked range : grant.ranges()) {
            var claim = new LockClaim.Delivery(partition.stateEpoch(), partition.ownerEpoch(), range.deliveryCount());
            outcomes.add(new Acknowledgement(range.first(), range.last(), claim, outcome, delayMillis, message));
        }
        partition.acknowledge(outcomes, context.now());
    }

    void close() {
        reserved.forEach(next -> context.reservedBytes -= next.selection().bytes());
        reserved.clear();
    }
}

package io.thalweg.broker.share;

import io.thalweg.broker.share.UnfinishedRange.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Grants, renews and ends the locks of a {@link SharePartition}, and decides whose outcomes count. */
final class Locks {
    private final long stateEpoch;
    private final long ownerEpoch;
    private final UnfinishedRanges ranges;
    private final PageWrites writes;
    private final Failures failures;

    Locks(long stateEpoch, long ownerEpoch, UnfinishedRanges ranges, PageWrites writes, Failures failures) {
        this.stateEpoch = stateEpoch;
        this.ownerEpoch = ownerEpoch;
        this.ranges = ranges;
        this.writes = writes;
        this.failures = failures;
    }

    LockGrant acquire(
            List<OffsetRange> wanted, int maxRecords, @Nullable String member, int lockMillis, ShareTime now) {
        List<UnfinishedRange> chosen = choose(wanted, maxRecords);
        // Kafka's consumers give their records up when the leader changes, so a stored lock would only delay those.
        chosen.forEach(range -> range.lockStored = range.isKeyed() || member == null);
        long ticket = chosen.stream().anyMatch(range -> range.lockStored) ? writes.request() : writes.startTicket();
        List<LockGrant.Locked> granted = new ArrayList<>();
        for (UnfinishedRange range : chosen) {
            range.deliveries += range.deliveries < Integer.MAX_VALUE ? 1 : 0;
            range.member = member;
            range.excused = false;
            range.unconfirmed = false;
            range.durationMillis = lockMillis;
            if (ticket == 0) {
                ranges.move(range, State.LOCKED, now.monotonicMillis() + lockMillis);
            } else {
                ranges.move(range, State.RESERVED, now.monotonicMillis() + SharePartition.RESERVATION_MILLIS);
            }
            ranges.changed(range);
            append(granted, range);
        }
        return new LockGrant(granted, lockMillis, ticket);
    }

    private List<UnfinishedRange> choose(List<OffsetRange> wanted, int maxRecords) {
        List<UnfinishedRange> chosen = new ArrayList<>();
        int left = maxRecords;
        long from = 0;
        for (OffsetRange offsets : wanted) {
            from = Math.max(from, offsets.first());
            while (left > 0 && from <= offsets.last()) {
                UnfinishedRange range = ranges.availableFrom(from);
                if (range == null || range.first > offsets.last()) {
                    break;
                }
                long first = Math.max(from, range.first);
                if (failures.needsIsolation(range)) {
                    return chosen.isEmpty() ? List.of(ranges.isolate(range, first, first)) : chosen;
                }
                UnfinishedRange part = ranges.isolate(range, first, Math.min(offsets.last(), first + left - 1));
                chosen.add(part);
                left -= part.count();
                from = part.last + 1;
            }
        }
        return chosen;
    }

    private void append(List<LockGrant.Locked> granted, UnfinishedRange range) {
        long first = range.first;
        int attempt = Math.min(range.failures, Integer.MAX_VALUE - 1) + 1;
        if (!granted.isEmpty()) {
            LockGrant.Locked before = granted.get(granted.size() - 1);
            if (before.last() + 1 == first
                    && before.deliveryCount() == range.deliveries
                    && before.attempt() == attempt) {
                first = granted.remove(granted.size() - 1).first();
            }
        }
        granted.add(new LockGrant.Locked(first, range.last, range.deliveries, attempt, failures.needsIsolation(range)));
    }

    List<LockGrant.Locked> deliver(LockGrant grant, ShareTime now) {
        if (grant.ticket() == 0) {
            return grant.ranges();
        }
        if (!writes.isStored(grant.ticket())) {
            throw new IllegalStateException("The locks of a grant must be stored before its records are delivered");
        }
        List<LockGrant.Locked> delivered = new ArrayList<>();
        for (LockGrant.Locked reserved : grant.ranges()) {
            for (UnfinishedRange range : ranges.overlapping(reserved.first(), reserved.last())) {
                if (range.state == State.RESERVED && range.deliveries == reserved.deliveryCount()) {
                    ranges.move(range, State.LOCKED, now.monotonicMillis() + grant.lockMillis());
                    append(delivered, range);
                }
            }
        }
        return delivered;
    }

    AckResult acknowledge(Acknowledgement ack, long readPosition, ShareSettings settings, ShareTime now) {
        long first = ack.firstOffset();
        long last = ack.lastOffset();
        if (first < 0 || first > last || last >= readPosition || !isOfThisState(ack.claim())) {
            return AckResult.LOCK_LOST;
        }
        List<UnfinishedRange> found = ranges.overlapping(first, last);
        if (!isEntitled(ack, found, readPosition)) {
            return AckResult.LOCK_LOST;
        }
        if (ack.outcome() == ShareOutcome.RENEW && !settings.renewable()) {
            return AckResult.RENEWAL_DISABLED;
        }
        if (ack.outcome() == ShareOutcome.REJECT
                && ack.claim() instanceof LockClaim.Delivery
                && settings.deadLetterTopic() == null) {
            return AckResult.NO_DEAD_LETTER_TOPIC;
        }
        for (UnfinishedRange range : found) {
            switch (ack.outcome()) {
                case ACCEPT -> ranges.remove(range, first, last);
                case RELEASE -> failures.released(ranges.isolate(range, first, last), ack, now);
                case REJECT -> failures.rejected(ranges.isolate(range, first, last), ack, now);
                case UNLOCK -> failures.unlocked(ranges.isolate(range, first, last));
                case RENEW -> {
                    int millis = Math.min(ack.delayMillis().orElse(0), ShareSettings.MAX_LOCK_MILLIS);
                    renew(ranges.isolate(range, first, last), millis > 0 ? millis : settings.lockMillis(), now);
                }
            }
        }
        return AckResult.APPLIED;
    }

    private boolean isOfThisState(LockClaim claim) {
        return !(claim instanceof LockClaim.Delivery delivery)
                || (delivery.stateEpoch() == stateEpoch
                        && delivery.ownerEpoch() <= ownerEpoch
                        && delivery.deliveryCount() > 0);
    }

    private boolean isEntitled(Acknowledgement ack, List<UnfinishedRange> found, long readPosition) {
        boolean accept = ack.outcome() == ShareOutcome.ACCEPT;
        if (accept && ack.claim() instanceof LockClaim.Delivery delivery) {
            for (UnfinishedRange range : found) {
                if (range.isLocked() ? !holds(ack, range) : !mayHaveReceived(delivery, range)) {
                    return false;
                }
            }
            return true;
        }
        // As in Kafka, a member's accept ignores the offsets below the start offset.
        long expected = accept ? Math.max(ack.firstOffset(), ranges.startOffset(readPosition)) : ack.firstOffset();
        for (UnfinishedRange range : found) {
            if (range.first > expected || !holds(ack, range)) {
                return false;
            }
            expected = range.last + 1;
        }
        return expected > ack.lastOffset();
    }

    private boolean holds(Acknowledgement ack, UnfinishedRange range) {
        return switch (ack.claim()) {
            case LockClaim.Delivery delivery -> {
                // Only the leader knows the count of a reservation. It gives one up if it cannot send the record.
                boolean givesUp = ack.outcome() != ShareOutcome.ACCEPT && ack.outcome() != ShareOutcome.RENEW;
                boolean locked = range.state == State.LOCKED || (range.state == State.RESERVED && givesUp);
                // The count of a stored lock is stored before the delivery, so it identifies it for any owner.
                yield locked
                        && delivery.deliveryCount() == range.deliveries
                        && (range.lockStored || delivery.ownerEpoch() == ownerEpoch);
            }
            case LockClaim.Member member ->
                range.state == State.LOCKED && member.id().equals(range.member);
        };
    }

    /** An earlier owner may have delivered a record without a key, and not have stored that. */
    private boolean mayHaveReceived(LockClaim.Delivery delivery, UnfinishedRange range) {
        return delivery.deliveryCount() <= range.deliveries
                || (!range.isKeyed() && delivery.ownerEpoch() < ownerEpoch && range.state != State.SCHEDULED);
    }

    /** Never shortens the lock: a delayed renewal must not take back what a later one has promised. */
    private void renew(UnfinishedRange range, int lockMillis, ShareTime now) {
        ranges.move(range, State.LOCKED, Math.max(range.deadline, now.monotonicMillis() + lockMillis));
        range.unconfirmed = false;
        if (lockMillis > range.durationMillis) {
            range.durationMillis = lockMillis;
            ranges.changed(range);
        }
    }

    /** Returns whether the member had a lock that has ended. Visits the locked ranges only. */
    boolean releaseMember(String member, boolean orderly, ShareTime now) {
        List<UnfinishedRange> held = ranges.in(State.LOCKED).stream()
                .filter(range -> member.equals(range.member))
                .filter(range -> orderly || !range.isKeyed() || range.state == State.RESERVED)
                .toList();
        for (UnfinishedRange range : held) {
            end(range, !orderly, now);
        }
        return !held.isEmpty();
    }

    void expire(ShareTime now) {
        UnfinishedRange range;
        while ((range = ranges.firstUpTo(State.LOCKED, now.monotonicMillis())) != null) {
            end(range, true, now);
            writes.request();
        }
    }

    private void end(UnfinishedRange range, boolean backOff, ShareTime now) {
        if (range.state == State.RESERVED || (range.unconfirmed && failures.isLastAttempt(range))) {
            failures.unlocked(range);
        } else {
            failures.abandoned(range, backOff, now);
        }
    }
}

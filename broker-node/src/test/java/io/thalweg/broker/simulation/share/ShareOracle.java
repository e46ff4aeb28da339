package io.thalweg.broker.simulation.share;

import io.thalweg.broker.runtime.share.Acquired;
import io.thalweg.broker.share.ResetFilter;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.share.ModelLog.Job;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks Q1 to Q5 from what workers have sent and what leaders have promised. It sees only their messages. Each
 * state epoch has its own history, because a reset discards locks and delivers records again.
 */
final class ShareOracle {
    /** A lock lasts until its promised end, or until its holder gives it up. */
    private static final class Lock {
        final Receipt receipt;
        final @Nullable String member;
        final boolean keyed;
        long untilMillis;
        boolean givenUp;

        Lock(Receipt receipt, @Nullable String member, boolean keyed, long untilMillis) {
            this.receipt = receipt;
            this.member = member;
            this.keyed = keyed;
            this.untilMillis = untilMillis;
        }
    }

    private static final class History {
        final List<Lock> locks = new ArrayList<>();
        int deliveries;
        int storedCount;
        long notBeforeMillis;
        boolean acceptSent;
        boolean acceptAnswered;
        boolean rejectSent;
        boolean rejectSentByMember;
        boolean deadLetter;
    }

    private static final class Epoch {
        final Map<Long, History> records = new HashMap<>();
        final DeadLetterIds letterIds;
        long startOffset = Long.MAX_VALUE;
        boolean ordered;
        int owners;

        @Nullable
        ResetFilter filter;

        Epoch(DeadLetterIds letterIds) {
            this.letterIds = letterIds;
        }

        boolean skips(Job job, boolean scheduled) {
            return filter != null
                    && job.offset() < filter.endOffset()
                    && Math.max(job.appendMillis(), scheduled ? job.timestampMillis() : 0) < filter.timeMillis();
        }

        History of(long offset) {
            return records.computeIfAbsent(offset, _ -> new History());
        }
    }

    private final World world;
    private final SimClock clock;
    private final ShareKey key;
    private final ModelLog log;
    private final SettingHistory settings;
    private final boolean mustReadAll;
    private final NavigableMap<Long, Epoch> epochs = new TreeMap<>();
    private final Set<Job> canceled = new HashSet<>();
    private final Map<Long, Long> deadLetters = new HashMap<>();
    private final List<ResetFilter> resets = new ArrayList<>();
    private boolean started;
    private long rescueEnd;

    private @Nullable Receipt lastReceipt;
    private @Nullable ShareWrite lastWrite;

    ShareOracle(World world, ShareKey key, ModelLog log, boolean mustReadAll) {
        this.world = world;
        this.key = key;
        this.log = log;
        this.mustReadAll = mustReadAll;
        clock = world.clock;
        settings = world.settings;
    }

    private Epoch epoch(long stateEpoch) {
        return epochs.computeIfAbsent(stateEpoch, _ -> new Epoch(DeadLetterIds.of(key, stateEpoch)));
    }

    private History history(Receipt receipt) {
        return epoch(receipt.stateEpoch()).of(receipt.offset());
    }

    boolean hasStarted() {
        return started;
    }

    boolean hasFilter() {
        return epochs.lastEntry().getValue().filter != null;
    }

    void mayBeReset(ResetFilter filter) {
        resets.add(filter);
    }

    Optional<Receipt> lastReceipt() {
        return Optional.ofNullable(lastReceipt);
    }

    void takenOver(ShareState state) {
        Epoch epoch = epoch(state.stateEpoch());
        epoch.ordered = state.settings().orderedByKey();
        epoch.owners++;
        for (ResetFilter filter : resets) {
            filter.pages()
                    .forEach((number, page) ->
                            epoch.filter = Arrays.equals(page, state.pages().get(number)) ? filter : epoch.filter);
        }
        world.reachIf(epoch.filter != null, Situation.RESET_TO_TIME);
        epoch.startOffset = Math.min(epoch.startOffset, state.readPosition().orElse(Long.MAX_VALUE));
        if (resets.isEmpty()
                && epochs.size() == 1
                && (mustReadAll || state.settings().startAgeMillis() == ShareSettings.EARLIEST)) {
            epoch.startOffset = 0;
        }
        world.reachIf(epoch.ordered != epochs.firstEntry().getValue().ordered, Situation.ORDER_CHANGED);
        world.reachIf(
                epoch.records.values().stream()
                        .flatMap(history -> history.locks.stream())
                        .anyMatch(lock -> lock.keyed && isHeld(lock)),
                Situation.LOCK_INHERITED);
    }

    void stored(ShareWrite write) {
        Epoch epoch = epoch(write.stateEpoch());
        epoch.startOffset = Math.min(epoch.startOffset, write.startOffset());
    }

    void writes(ShareWrite write) {
        // Deferred records are outside the limit.
        boolean mayDefer = settings.everScheduled || epoch(write.stateEpoch()).ordered;
        if (!mayDefer && write.unfinished() > world.limits.maxUnfinished()) {
            world.cluster.fail(new Violation("B1", write.unfinished() + " records are unfinished"));
        }
        world.reachIf(write.unfinished() == world.limits.maxUnfinished(), Situation.READ_POSITION_WAITS);
        // A repetition sends the same arrays again.
        world.reachIf(
                lastWrite != null && !write.pages().isEmpty() && write.pages().equals(lastWrite.pages()),
                Situation.WRITE_REPEATED);
        world.reachIf(
                lastWrite != null
                        && lastWrite.ownerEpoch() == write.ownerEpoch()
                        && lastWrite.readPosition() % 256 == 0
                        && !lastWrite.pages().isEmpty()
                        && lastWrite.readPosition() < write.readPosition()
                        && world.limits.maxWriteBytes() == 1,
                Situation.SNAPSHOT_IN_SEVERAL_WRITES);
        lastWrite = write;
    }

    /**
     * A leader responds to a receive, so the group must get all later records.
     *
     * @return the deliveries that reach the worker; with a stale lease, only those whose locks are stored
     */
    List<Receipt> acquired(Acquired acquired, @Nullable String member, boolean staleLease) {
        Epoch epoch = epoch(acquired.stateEpoch());
        started = true;
        epoch.startOffset = Math.min(epoch.startOffset, log.end());
        List<Receipt> sent = new ArrayList<>();
        for (Receipt receipt : Receipt.allOf(acquired)) {
            epoch.startOffset = Math.min(epoch.startOffset, receipt.offset());
            history(receipt).deliveries++;
            if (!staleLease || member == null || isKeyed(receipt)) {
                clock.note("delivered to %s: %s", member, receipt);
                world.reachIf(staleLease, Situation.DEPOSED_LEADER_DELIVERS);
                world.reachIf(
                        epoch.owners == 1 && receipt.deliveryCount() > history(receipt).deliveries,
                        Situation.RESERVATION_LAPSED);
                delivered(receipt, member);
                sent.add(receipt);
                lastReceipt = receipt;
            }
        }
        return sent;
    }

    boolean isKeyed(Receipt receipt) {
        return epoch(receipt.stateEpoch()).ordered && log.job(receipt.offset()).key() != ModelLog.NO_KEY;
    }

    private void delivered(Receipt receipt, @Nullable String member) {
        Job job = log.job(receipt.offset());
        History history = history(receipt);
        boolean keyed = isKeyed(receipt);
        require(!epoch(receipt.stateEpoch()).skips(job, true), "Q2", receipt, "was due before the time of the reset");
        require(!history.acceptAnswered, "Q2", receipt, "comes again after its accept or cancellation was answered");
        for (Lock lock : history.locks) {
            // Only the locks of a member on records without order end with their owner.
            if (keyed || lock.member == null || lock.receipt.ownerEpoch() == receipt.ownerEpoch()) {
                require(!isHeld(lock), "Q3", receipt, "is still locked");
                require(receipt.deliveryCount() > lock.receipt.deliveryCount(), "Q5", receipt, "repeats a count");
            }
        }
        if (keyed) {
            checkKey(receipt, job);
        }
        require(receipt.deliveryCount() > history.storedCount, "Q5", receipt, "has lost a stored count");
        require(
                clock.now() + world.skippedMillis >= history.notBeforeMillis,
                "Q5",
                receipt,
                "comes before the end of its back-off");
        require(!settings.alwaysScheduled || world.wallMillis() >= job.timestampMillis(), "Q5", receipt, "is not due");
        history.locks.add(new Lock(receipt, member, keyed, clock.now() + receipt.lockMillis()));
    }

    private void checkKey(Receipt receipt, Job job) {
        Epoch epoch = epoch(receipt.stateEpoch());
        for (Job other : log.jobsFrom(0)) {
            if (other.key() != job.key() || other.offset() == job.offset()) {
                continue;
            }
            History history = epoch.of(other.offset());
            if (other.offset() > job.offset()) {
                require(history.locks.isEmpty(), "Q4", receipt, "comes after a later record of its key");
            } else if (other.offset() >= epoch.startOffset) {
                require(mayBeFinished(other, epoch), "Q4", receipt, "overtakes an unfinished record of its key");
            }
            require(history.locks.stream().noneMatch(this::isHeld), "Q3", receipt, "has a key that is locked");
        }
    }

    private boolean isHeld(Lock lock) {
        return !lock.givenUp && clock.now() < lock.untilMillis;
    }

    /** Without a dead-letter topic, only a queue with a delivery limit drops a record: at the limit, or at a reject. */
    private boolean mayBeFinished(Job job, Epoch epoch) {
        History history = epoch.of(job.offset());
        world.reachIf(
                history.deliveries == 0 && job.offset() >= log.start() && log.isRemoved(job), Situation.COMPACTED);
        return history.acceptSent
                || canceled.contains(job)
                || epoch.skips(job, settings.alwaysScheduled)
                || history.deadLetter
                || log.isRemoved(job)
                || maxFailures(job, epoch) >= settings.minDroppingLimit
                || (settings.minDroppingLimit < Integer.MAX_VALUE && history.rejectSentByMember);
    }

    /** Each later owner may inherit a stored lock that no worker has received. */
    private static int maxFailures(Job job, Epoch epoch) {
        return epoch.of(job.offset()).deliveries + epoch.owners - 1;
    }

    /** A worker sends an outcome. That of a member applies to whichever lock the member has on the record. */
    void sent(Receipt receipt, @Nullable String member, ShareOutcome outcome) {
        for (Epoch epoch : epochs.values()) {
            History history = epoch.of(receipt.offset());
            for (Lock lock : history.locks) {
                if (isNamed(lock, receipt, member)) {
                    history.acceptSent |= outcome == ShareOutcome.ACCEPT;
                    history.rejectSent |= outcome == ShareOutcome.REJECT;
                    history.rejectSentByMember |= outcome == ShareOutcome.REJECT && member != null;
                    lock.givenUp |= outcome != ShareOutcome.RENEW;
                }
            }
        }
    }

    private static boolean isNamed(Lock lock, Receipt receipt, @Nullable String member) {
        return member == null ? lock.receipt.equals(receipt) : member.equals(lock.member);
    }

    /** Returns how often the record has been delivered. */
    int deliveries(Receipt receipt) {
        return history(receipt).locks.size();
    }

    /**
     * A leader responds that an outcome was applied.
     *
     * @param untilMillis the promised end of the lock or the back-off
     * @param deliveries as of the request; a renewal says nothing about a lock that the member has received since
     */
    void answered(Receipt receipt, @Nullable String member, ShareOutcome outcome, long untilMillis, int deliveries) {
        History history = history(receipt);
        if (outcome == ShareOutcome.ACCEPT) {
            history.acceptAnswered = true;
            return;
        }
        history.storedCount = Math.max(history.storedCount, receipt.deliveryCount());
        if (outcome == ShareOutcome.RELEASE) {
            history.notBeforeMillis = Math.max(history.notBeforeMillis, untilMillis);
        } else if (outcome == ShareOutcome.RENEW) {
            for (Lock lock : history.locks.subList(0, deliveries)) {
                if (isNamed(lock, receipt, member)) {
                    lock.untilMillis = Math.max(lock.untilMillis, untilMillis);
                }
            }
        }
    }

    /** After a broken connection, the member may still work on its keyed records. */
    void sessionEnded(String member, boolean orderly) {
        for (Epoch epoch : epochs.values()) {
            for (History history : epoch.records.values()) {
                history.locks.forEach(lock -> lock.givenUp |= member.equals(lock.member) && (orderly || !lock.keyed));
            }
        }
    }

    /** The administrator asks for a cancellation. The result takes the state epoch that confirms it. */
    LongConsumer canceling(Job job) {
        canceled.add(job);
        return stateEpoch -> epoch(stateEpoch).of(job.offset()).acceptAnswered = true;
    }

    /** Retention announces that it will remove the jobs below this offset. */
    void rescuing(long endOffset) {
        rescueEnd = Math.max(rescueEnd, endOffset);
    }

    /** A leader lets retention remove the jobs below this offset. */
    void rescued(long stateEpoch, long endOffset) {
        Epoch epoch = epoch(stateEpoch);
        for (Job job : log.jobsFrom(epoch.startOffset)) {
            if (job.offset() < endOffset && !settings.lackedDeadLetterTopic) {
                require(
                        mayBeFinished(job, epoch)
                                || (resets.isEmpty()
                                        && epochs.values().stream().anyMatch(other -> mayBeFinished(job, other))),
                        "Q1",
                        job,
                        "is left to retention without a dead letter");
            }
        }
    }

    /**
     * The topic stores one letter for each id. A job has one id in each state epoch, and may use it only if the reason
     * holds in that epoch. The job counts as finished in each epoch in which the reason holds.
     */
    void deadLetter(long id, long offset, String reason) {
        clock.note("dead letter of %d: %s", offset, reason);
        Job job = log.job(offset);
        List<Epoch> causing = epochs.values().stream()
                .filter(epoch -> switch (reason) {
                    case "rejected" -> epoch.of(offset).rejectSent;
                    case "delivery_limit" -> maxFailures(job, epoch) >= settings.minDeliveryLimit;
                    case "retention" ->
                        offset < rescueEnd || (settings.everScheduled && job.isDueAfter(settings.minRetentionMillis));
                    default -> false;
                })
                .toList();
        require(!causing.isEmpty(), "Q1", job, "is a dead letter without a cause: " + reason);
        require(deadLetters.computeIfAbsent(id, first -> offset) == offset, "Q1", job, "has the id of another letter");
        require(
                causing.stream().anyMatch(epoch -> epoch.letterIds.at(offset) == id),
                "Q1",
                job,
                "may get two dead letters: the id belongs to no state epoch with the cause " + reason);
        world.reachIf(causing.get(0).of(offset).deadLetter, Situation.DEAD_LETTER_REPEATED);
        world.reachIf(
                reason.equals("retention"), offset < rescueEnd ? Rescue.LETTER_WRITTEN : Situation.DUE_AFTER_RETENTION);
        world.reachIf(reason.equals("delivery_limit"), Situation.DELIVERY_LIMIT_REACHED);
        causing.forEach(epoch -> epoch.of(offset).deadLetter = true);
    }

    /**
     * Returns the first job that is neither finished nor entitled to wait. A job waits for its time or for its key.
     * With a dead-letter topic, it must not wait for a time at which retention has removed it.
     */
    @Nullable
    Job firstOverdue(ShareSettings current, long retentionMillis) {
        Collection<Epoch> relevant =
                !resets.isEmpty() ? List.of(epochs.lastEntry().getValue()) : epochs.values();
        Set<Integer> waitingKeys = new HashSet<>();
        for (Job job : log.jobsFrom(
                relevant.stream().mapToLong(epoch -> epoch.startOffset).min().orElseThrow())) {
            boolean early =
                    current.scheduled() && job.timestampMillis() > world.wallMillis() + ModelLog.DISTANT_MILLIS / 2;
            boolean doomed = early && current.deadLetterTopic() != null && job.isDueAfter(retentionMillis);
            boolean waits = !doomed && (early || waitingKeys.contains(job.key()));
            if (!waits && relevant.stream().noneMatch(epoch -> mayBeFinished(job, epoch))) {
                return job;
            }
            if (waits && current.orderedByKey() && job.key() != ModelLog.NO_KEY && job.offset() >= log.start()) {
                waitingKeys.add(job.key());
            }
        }
        return null;
    }

    /** Checks a list of the scheduled jobs, at a time when only the distant ones are not due. */
    void checkScheduled(List<Long> listed) {
        Epoch epoch = epochs.lastEntry().getValue();
        require(listed.equals(List.copyOf(new TreeSet<>(listed))), "A3", listed, "is not in order");
        for (Job job : log.jobsFrom(epoch.startOffset)) {
            boolean early = job.isDueAfter(ModelLog.DISTANT_MILLIS / 2);
            if (listed.contains(job.offset())) {
                require(early && !epoch.of(job.offset()).acceptAnswered, "A3", job, "is listed as scheduled");
            } else {
                require(
                        !early || mayBeFinished(job, epoch) || job.isDueAfter(settings.minRetentionMillis),
                        "A3",
                        job,
                        "is not listed as scheduled");
            }
        }
    }

    private static void require(boolean condition, String invariant, Object subject, String problem) {
        if (!condition) {
            throw new Violation(invariant, subject + " " + problem);
        }
    }
}

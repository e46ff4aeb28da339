package io.thalweg.metadata.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A partition as the metadata knows it. The leader, if there is one, is a validated holder whose broker is active.
 *
 * <p>There may be 100 000 in an image, and a command may change all of them: uid and id are kept as plain values, so
 * that nothing but the record itself has to be fetched from memory.
 *
 * @param number value of {@link #uid}
 * @param topic the partition's topic
 * @param position index in the topic, from 0
 * @param replicas brokers in order of preference; during a reassignment the old ones and the new ones
 * @param leader the broker that leads, or null while no holder is electable
 * @param leaderEpoch log index of the last election or hand-off, also of one that found no leader
 * @param version log index of the last change of this record other than a trim or a new root; proposals compare it
 * @param holders the holder set, one entry per broker, in order of preference of the replicas
 * @param faults replicas that were reported faulty in their broker's present life, with the newest report
 * @param recoveryEpoch log index of the last recovery that may have lost committed records, 0 for never
 * @param recoveries the last five recoveries, oldest first
 * @param reassignment the change of replicas that is under way, or null
 * @param removalIndex log index at which replicas last left, 0 for never
 * @param trimmedTo the offset below which a trim or the tier's retention has deleted the records, 0 for none
 * @param requestedTrim the highest offset that a client's trim has named, if its command says so; otherwise 0, or
 *     {@link #ONLY_EXPIRED}
 * @param tier the part of the log that is in object storage
 * @param hidden what the undo entries of the topic keep from clients, at most one range for each
 */
public record Partition(
        int number,
        TopicId topic,
        int position,
        List<BrokerId> replicas,
        @Nullable BrokerId leader,
        LeaderEpoch leaderEpoch,
        long version,
        List<Holder> holders,
        List<ReplicaFault> faults,
        long recoveryEpoch,
        List<Recovery> recoveries,
        @Nullable Reassignment reassignment,
        long removalIndex,
        long trimmedTo,
        long requestedTrim,
        TierRoot tier,
        List<HiddenRange> hidden) {

    private static final int RECOVERIES_KEPT = 5;

    /** No client has trimmed a partition without a tier, although {@link #trimmedTo} is above 0. */
    private static final long ONLY_EXPIRED = -1;

    /** Copies the lists; throws {@code IllegalArgumentException} if there is no replica. */
    public Partition {
        Require.atLeast(number, 1, "PartitionUid");
        Require.atLeast(position, 0, "partition index");
        Require.that(!replicas.isEmpty(), "a partition has at least one replica");
        Require.atLeast(version, 0, "version");
        Require.atLeast(recoveryEpoch, 0, "recovery epoch");
        Require.atLeast(removalIndex, 0, "removal index");
        Require.atLeast(trimmedTo, 0, "trim offset");
        replicas = List.copyOf(replicas);
        holders = List.copyOf(holders);
        faults = List.copyOf(faults);
        recoveries = List.copyOf(recoveries);
        hidden = List.copyOf(hidden);
        Require.that(
                reassignment == null || reassignment.replicas().equals(replicas),
                "the replicas are those of the reassignment");
    }

    /** A partition that is led by the first of its holders. */
    public static Partition created(
            PartitionUid uid, PartitionId id, List<BrokerId> replicas, List<Holder> holders, LeaderEpoch epoch) {
        BrokerId leader = holders.get(0).broker();
        return new Partition(
                uid.value(),
                id.topic(),
                id.index(),
                replicas,
                leader,
                epoch,
                epoch.value(),
                holders,
                List.of(),
                0,
                List.of(),
                null,
                0,
                0,
                0,
                TierRoot.NONE,
                List.of());
    }

    public PartitionUid uid() {
        return new PartitionUid(number);
    }

    public PartitionId id() {
        return new PartitionId(topic, position);
    }

    /** The holder entry of this broker, or null. */
    public @Nullable Holder holder(BrokerId broker) {
        // By index: an election asks for each replica of each partition, and an iterator is garbage.
        for (int at = 0; at < holders.size(); at++) {
            Holder holder = holders.get(at);
            if (holder.broker().equals(broker)) {
                return holder;
            }
        }
        return null;
    }

    /** Log index of the newest fault reported of this broker's replica in the broker's present life, 0 for none. */
    public long fault(BrokerId broker) {
        for (ReplicaFault fault : faults) {
            if (fault.broker().equals(broker)) {
                return fault.index();
            }
        }
        return 0;
    }

    public boolean ledBy(BrokerId broker) {
        return broker.equals(leader);
    }

    /** The same partition with another holder set, at a new version. */
    public Partition withHolders(List<Holder> next, long index) {
        return new Partition(
                number,
                topic,
                position,
                replicas,
                leader,
                leaderEpoch,
                index,
                next,
                faults,
                recoveryEpoch,
                recoveries,
                reassignment,
                removalIndex,
                trimmedTo,
                requestedTrim,
                tier,
                hidden);
    }

    /** The same partition with a fault of this broker's replica, reported at {@code index}. */
    public Partition withFault(BrokerId broker, long index) {
        List<ReplicaFault> next = new ArrayList<>(faults);
        next.removeIf(fault -> fault.broker().equals(broker));
        next.add(new ReplicaFault(broker, index));
        Builder changed = new Builder(this);
        changed.faults = next;
        return changed.build(index);
    }

    /** The same partition without faults of this broker's replica, which begins another life at {@code index}. */
    public Partition withoutFault(BrokerId broker, long index) {
        if (fault(broker) == 0) {
            return this;
        }
        List<ReplicaFault> next = new ArrayList<>(faults);
        next.removeIf(fault -> fault.broker().equals(broker));
        Builder changed = new Builder(this);
        changed.faults = next;
        return changed.build(index);
    }

    /** The same partition after an election or hand-off at the index of that epoch. */
    public Partition withLeader(@Nullable BrokerId next, LeaderEpoch epoch) {
        return new Partition(
                number,
                topic,
                position,
                replicas,
                next,
                epoch,
                epoch.value(),
                holders,
                faults,
                recoveryEpoch,
                recoveries,
                reassignment,
                removalIndex,
                trimmedTo,
                requestedTrim,
                tier,
                hidden);
    }

    /** The same partition after a recovery at {@code index}, with the set that the recovery left. */
    public Partition withRecovery(BrokerId winner, List<Holder> next, Recovery recovery, long index) {
        List<Recovery> kept = new ArrayList<>(recoveries);
        kept.add(recovery);
        List<Recovery> last = kept.subList(Math.max(0, kept.size() - RECOVERIES_KEPT), kept.size());
        Builder changed = new Builder(this);
        changed.leader = winner;
        changed.leaderEpoch = new LeaderEpoch(index);
        changed.holders = next;
        changed.recoveryEpoch = index;
        changed.recoveries = last;
        // The offsets above the winner's log end are assigned again, and the trim must not hide those records.
        long end = endAfter(recovery);
        changed.trimmedTo = Math.min(trimmedTo, end);
        changed.hidden = hidden.stream().map(range -> range.upTo(end)).toList();
        changed.requestedTrim = Math.min(requestedTrim, changed.trimmedTo);
        return changed.build(index);
    }

    /** Where the winner's log ends, or restarts if that is below the tier end. Unlimited without evidence. */
    public long endAfter(Recovery recovery) {
        return recovery.evidence().stream()
                .filter(evidence -> evidence.broker().id().equals(recovery.leader()))
                .mapToLong(evidence -> Math.max(evidence.logEnd(), tier.endOffset()))
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /** The same partition, trimmed to an offset. The version stays, so frequent trims cannot starve proposals. */
    public Partition trimmed(long offset, long requested) {
        Builder changed = new Builder(this);
        changed.trimmedTo = Math.max(trimmedTo, offset);
        long deliberate = Math.min(requested, offset);
        changed.requestedTrim = deliberate == 0 ? requestedTrim : Math.max(requestedTrim, deliberate);
        return changed.build(version);
    }

    /** The offset below which records were deleted on purpose. Retention raises {@link #trimmedTo} only with a tier. */
    public long deliberateTrim() {
        long offset = finalTrim();
        for (int at = 0; at < hidden.size(); at++) {
            offset = Math.max(offset, hidden.get(at).requested());
        }
        return offset;
    }

    private long finalTrim() {
        return requestedTrim == 0 && tier.version() == 0 ? trimmedTo : Math.max(0, requestedTrim);
    }

    /** The offset below which clients read no record. The records from {@link #trimmedTo} on may still be stored. */
    public long hiddenTo() {
        long offset = trimmedTo;
        for (int at = 0; at < hidden.size(); at++) {
            offset = Math.max(offset, hidden.get(at).end());
        }
        return offset;
    }

    /** The range of an undo entry, which is empty if the entry hides nothing here. */
    public HiddenRange hiddenBy(long entry) {
        return hidden.stream()
                .filter(range -> range.entry() == entry)
                .findAny()
                .orElseGet(() -> new HiddenRange(entry, 0, 0));
    }

    /** The same partition, in which an undo entry hides the records below an offset. The version stays. */
    public Partition hiding(long entry, long offset, long requested) {
        HiddenRange old = hiddenBy(entry);
        Builder changed = new Builder(revealed(entry));
        changed.hidden = new ArrayList<>(changed.hidden);
        changed.hidden.add(new HiddenRange(
                entry, Math.max(old.end(), offset), Math.max(old.requested(), Math.min(requested, offset))));
        return changed.build(version);
    }

    /** The same partition without the range of an undo entry. Brokers lower a log start only in a new leader epoch. */
    public Partition revealed(long entry) {
        Builder changed = new Builder(this);
        changed.hidden = hidden.stream().filter(range -> range.entry() != entry).toList();
        return changed.build(version);
    }

    /** The same partition, in which the range of an undo entry is deleted. The version stays. */
    public Partition purged(long entry) {
        HiddenRange range = hiddenBy(entry);
        Builder changed = new Builder(revealed(entry));
        changed.trimmedTo = Math.max(trimmedTo, range.end());
        long requested = Math.max(finalTrim(), range.requested());
        changed.requestedTrim = requested == 0 && changed.trimmedTo > 0 ? ONLY_EXPIRED : requested;
        return changed.build(version);
    }

    /** The partition for a copy, which has only the records that clients can read. */
    public Partition purged() {
        Partition next = this;
        for (HiddenRange range : hidden) {
            next = next.purged(range.entry());
        }
        return next;
    }

    /** The same partition with another root, and trimmed to at least {@code logStart}. The version stays. */
    public Partition tiered(TierRoot root, long logStart) {
        Builder changed = new Builder(this);
        changed.tier = root;
        changed.trimmedTo = Math.max(trimmedTo, logStart);
        return changed.build(version);
    }

    /** The same partition with a reassignment that begins or turns back at {@code index}. */
    public Partition reassigning(Reassignment move, long index) {
        List<BrokerId> all = move.replicas();
        List<Holder> set = inOrder(holders, all);
        Builder changed = new Builder(this);
        changed.replicas = all;
        changed.holders = set;
        changed.reassignment = move;
        return changed.build(index);
    }

    /**
     * The same partition after its reassignment ended at {@code index}; who is not of the goal leaves replicas and set.
     */
    public Partition reassigned(Reassignment move, long index) {
        List<BrokerId> left = move.goal();
        List<Holder> set = new ArrayList<>(holders);
        set.removeIf(holder -> !left.contains(holder.broker()));
        long removed = move.removing().isEmpty() ? removalIndex : index;
        Builder changed = new Builder(this);
        changed.replicas = left;
        changed.holders = inOrder(set, left);
        changed.reassignment = null;
        changed.removalIndex = removed;
        return changed.build(index);
    }

    /** The lowest offset that a new record may get, because of the offsets that recoveries have skipped. */
    public long skipTo() {
        long offset = 0;
        for (int at = 0; at < recoveries.size(); at++) {
            offset = Math.max(offset, recoveries.get(at).skipTo());
        }
        return offset;
    }

    /** The same partition, whose last recovery skips the offsets below this one. */
    public Partition skippingTo(long offset, long index) {
        List<Recovery> next = new ArrayList<>(recoveries);
        Recovery last = next.remove(next.size() - 1);
        next.add(new Recovery(last.epoch(), last.leader(), last.forced(), last.reason(), last.evidence(), offset));
        Builder changed = new Builder(this);
        changed.recoveries = next;
        return changed.build(index);
    }

    /** Whether the partition has had no leader since a quorum recovery. */
    public boolean awaitsRecovery() {
        return recoveryEpoch > 0
                && !recoveries.isEmpty()
                && recoveries.get(recoveries.size() - 1).ofQuorum();
    }

    /**
     * The same partition, whose {@link #minInsyncReplicas} is limited for the topic version {@code index}. The mark is
     * no recovery: it is not forced, comes first in the list, and leaves the recovery epoch alone.
     */
    public Partition regrowing(long index) {
        List<Recovery> next = new ArrayList<>(recoveries);
        next.removeIf(Recovery::onlyLowersMinimum);
        next.subList(0, Math.max(0, next.size() + 1 - RECOVERIES_KEPT)).clear();
        BrokerId holder = holders.get(0).broker();
        next.add(0, new Recovery(index, holder, false, "lower minimum after thalweg server recover", List.of()));
        Builder changed = new Builder(this);
        changed.recoveries = next;
        return changed.build(index);
    }

    /**
     * The topic's {@code min.insync.replicas}. After a quorum recovery, it is limited to the size of the holder set,
     * until the topic is altered without a new {@linkplain #regrowing mark}. No set shrinks below this value, so the
     * value only rises.
     */
    public int minInsyncReplicas(Topic owner) {
        int configured = owner.config().minInsyncReplicas();
        boolean regrowing = holders.size() < configured
                && recoveries.stream().anyMatch(each -> each.ofQuorum() && each.epoch() >= owner.version());
        return regrowing ? holders.size() : configured;
    }

    /** How many replicas the partition has at least, however a reassignment ends. */
    public int fewestReplicas() {
        return reassignment == null
                ? replicas.size()
                : Math.min(reassignment.from().size(), reassignment.to().size());
    }

    private static List<Holder> inOrder(List<Holder> holders, List<BrokerId> replicas) {
        List<Holder> sorted = new ArrayList<>(holders);
        sorted.sort(Comparator.comparingInt(holder -> replicas.indexOf(holder.broker())));
        return sorted;
    }

    /**
     * The next version of a partition: what is not assigned stays as it is. Changes of leader and holders do without
     * it, since a failover makes them for every partition and would allocate a third more.
     */
    private static final class Builder {
        private final Partition previous;
        private List<BrokerId> replicas;
        private @Nullable BrokerId leader;
        private LeaderEpoch leaderEpoch;
        private List<Holder> holders;
        private List<ReplicaFault> faults;
        private long recoveryEpoch;
        private List<Recovery> recoveries;
        private @Nullable Reassignment reassignment;
        private long removalIndex;
        private long trimmedTo;
        private long requestedTrim;
        private TierRoot tier;
        private List<HiddenRange> hidden;

        Builder(Partition previous) {
            this.previous = previous;
            replicas = previous.replicas;
            leader = previous.leader;
            leaderEpoch = previous.leaderEpoch;
            holders = previous.holders;
            faults = previous.faults;
            recoveryEpoch = previous.recoveryEpoch;
            recoveries = previous.recoveries;
            reassignment = previous.reassignment;
            removalIndex = previous.removalIndex;
            trimmedTo = previous.trimmedTo;
            requestedTrim = previous.requestedTrim;
            tier = previous.tier;
            hidden = previous.hidden;
        }

        Partition build(long version) {
            return new Partition(
                    previous.number,
                    previous.topic,
                    previous.position,
                    replicas,
                    leader,
                    leaderEpoch,
                    version,
                    holders,
                    faults,
                    recoveryEpoch,
                    recoveries,
                    reassignment,
                    removalIndex,
                    trimmedTo,
                    requestedTrim,
                    tier,
                    hidden);
        }
    }

    /** The replicas that it has once no reassignment is under way. */
    public List<BrokerId> goal() {
        return reassignment == null ? replicas : reassignment.goal();
    }
}

package io.thalweg.cli.mirror.staging;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.client.api.copy.LogName;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The last cut of some topics, as the target keeps it.
 *
 * @param id differs between any two cuts. Its upper half names the run that stored the cut; see {@link #isRetired}
 * @param timeMillis when the cut was requested, by the mirror's clock
 * @param whole whether it keeps transactions whole, also with the later cuts of other topics of its mirror
 */
public record StoredCut(
        UUID id, State state, long timeMillis, boolean whole, List<Log> logs, ReaderPositions positions) {
    /** How far a cut has come. The names are stored. */
    public enum State {
        /** The first copy of the topics is being written without staging, so they are not consistent. */
        ANNOUNCED,
        /** All records are in the target, staged or published. */
        COMMITTED,
        /** All records are published and all positions placed, so applications may have moved on. */
        APPLIED
    }

    /**
     * One log of a cut.
     *
     * @param name in the target
     * @param checkpoint of the copy when the cut was committed
     */
    public record Log(LogName name, LogCut content, Checkpoint checkpoint) {
        String topic() {
            return name.partition().topic();
        }
    }

    public Set<String> topics() {
        return logs.stream().map(Log::topic).collect(Collectors.toCollection(TreeSet::new));
    }

    StoredCut only(Predicate<Log> chosen) {
        List<Log> kept = logs.stream().filter(chosen).toList();
        Set<String> names = kept.stream().map(Log::topic).collect(Collectors.toSet());
        return new StoredCut(id, state, timeMillis, whole, kept, positions.only(names::contains));
    }

    /** Whether the source has deleted these topics, so that their cut never advances. */
    public boolean isRetired() {
        return id.getMostSignificantBits() == 0;
    }

    /**
     * Returns the part of the cut that stays when the other topics of its mirror advance.
     *
     * @param transactional whether the topics take part in transactions, which later cuts may then split
     */
    StoredCut leftBehind(boolean deleted, boolean transactional) {
        long unique = id.getMostSignificantBits() ^ id.getLeastSignificantBits() ^ ((long) topics().hashCode() << 32);
        var readers = new ReaderPositions(
                positions.groups(), QueueCopy.select(positions.queues(), topic -> true, false), positions.settings());
        return new StoredCut(
                new UUID(deleted ? 0 : id.getMostSignificantBits(), unique),
                state,
                timeMillis,
                whole && !transactional,
                logs,
                readers);
    }

    StoredCut applied() {
        return state == State.COMMITTED ? new StoredCut(id, State.APPLIED, timeMillis, whole, logs, positions) : this;
    }
}

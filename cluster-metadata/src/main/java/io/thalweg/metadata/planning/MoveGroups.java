package io.thalweg.metadata.planning;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects the moves that start together in one metadata command. Pure; confined to one thread.
 *
 * <p>The batches of a broker's partitions lie between each other on its disk. A source that copies a few partitions
 * reads one batch at a time, and a source that copies many from their beginning scans its files. Each source therefore
 * starts a large group, and the next one only when that has almost finished: a partition that joined a running group
 * would read alone.
 */
public final class MoveGroups {

    /** A source starts a group while it copies fewer partitions than this. */
    public static final int FEW = 10;

    static final int MAX_PER_SOURCE = 250;

    /** Bounds a command at 1,000 moves without splitting a group. */
    private static final int MAX_SOURCES = 4;

    private final Map<@Nullable BrokerId, Source> sources = new HashMap<>();
    private int startingSources;

    private static final class Source {
        private int copying;
        private int minHolders = Integer.MAX_VALUE;
        private boolean starting;

        void add(Partition partition) {
            copying++;
            minHolders = Math.min(minHolders, partition.holders().size());
        }
    }

    /** @param running the partitions with reassignments that count against the limits */
    public MoveGroups(Collection<Partition> running) {
        running.stream()
                .filter(partition -> !Rereplication.copyTargets(partition).isEmpty())
                .forEach(partition -> sourceOf(partition).add(partition));
    }

    /** Whether a move of the partition may start. Partitions with fewer holders share their source with few others. */
    public boolean hasRoom(Partition partition) {
        Source source = sourceOf(partition);
        if (!source.starting) {
            return source.copying < FEW && startingSources < MAX_SOURCES;
        }
        return source.copying < (partition.holders().size() > source.minHolders ? FEW : MAX_PER_SOURCE);
    }

    /** Selects a move of a partition that {@link #hasRoom}. */
    public void add(Partition partition) {
        Source source = sourceOf(partition);
        startingSources += source.starting ? 0 : 1;
        source.starting = true;
        source.add(partition);
    }

    private Source sourceOf(Partition partition) {
        return sources.computeIfAbsent(partition.leader(), leader -> new Source());
    }
}

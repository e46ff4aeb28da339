package io.thalweg.cli.mirror.staging;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.ReaderPositions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Follows the groups and queues that the source has reset or deleted, before the cut that shows this is stored. For one
 * thread at a time.
 */
public final class Rewinds {
    /** Lowers the positions in the target, and returns the names of the groups and queues concerned. */
    public interface Target {
        Set<String> takeBack(ReaderPositions before, ReaderPositions after);
    }

    private final Target target;

    /** By name, the number of the last cut that has taken a group or queue back. */
    private final Map<String, Long> cuts = new HashMap<>();

    public Rewinds(Target target) {
        this.target = target;
    }

    public void follow(ReaderPositions before, Cut next) {
        target.takeBack(before, next.positions()).forEach(name -> cuts.put(name, next.number()));
    }

    /** Returns the positions of a cut, without those that a later cut has taken back. Cuts are placed in order. */
    public ReaderPositions current(Cut cut) {
        cuts.values().removeIf(number -> number <= cut.number());
        return cut.positions().without(cuts.keySet());
    }
}

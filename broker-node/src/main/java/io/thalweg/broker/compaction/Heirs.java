package io.thalweg.broker.compaction;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The descendants of a partition, to which some of its keys have moved, as one cleaning sees them. */
public interface Heirs {
    /** The partition has no record of a moved key from this offset on. */
    long fence();

    /** For each descendant, the offset below which its records supersede those here; 0 if it need not be asked. */
    Map<Integer, Long> bounds();

    /** The descendants that have had the key. Empty if it has not moved. */
    List<Integer> of(ByteBuffer key);

    /** Whether each key has a record below the descendant's bound; null if it does not respond. Blocks. */
    @Nullable
    List<Boolean> haveSuccessors(int descendant, List<ByteBuffer> keys);
}

package io.thalweg.metadata.command;

import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicGrowth;
import java.util.List;

/** What the added partitions of an alteration mean for the topic's keys. All but {@link #PLAIN} need level 7. */
public record GrowthTerms(Kind kind, long markIndex, List<Split> splits) {

    public static final GrowthTerms PLAIN = new GrowthTerms(Kind.PLAIN, 0, List.of());
    public static final GrowthTerms FENCED = new GrowthTerms(Kind.FENCED, 0, List.of());

    /** The ways to grow. */
    public enum Kind {
        /** Keys lose their order. */
        PLAIN,
        /** The proposer has found no keys. Valid only while the topic has the same mark. Ends all earlier splits. */
        KEYLESS,
        /** A split, whose fences the leaders set. */
        FENCED,
        /** Replaces the splits by those of a source. It need not add partitions. */
        COPIED
    }

    public GrowthTerms {
        splits = List.copyOf(splits);
        if (!TopicGrowth.inOrder(splits)) {
            throw new IllegalArgumentException("the splits overlap");
        }
    }

    /** Takes the topic as it was before any scan for keys began. */
    public static GrowthTerms keyless(Topic seen) {
        return new GrowthTerms(Kind.KEYLESS, seen.growth().markIndex(), List.of());
    }

    public static GrowthTerms copied(List<Split> splits) {
        return new GrowthTerms(Kind.COPIED, 0, splits);
    }
}

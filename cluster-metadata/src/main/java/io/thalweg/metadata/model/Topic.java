package io.thalweg.metadata.model;

import java.util.List;

/**
 * A topic.
 *
 * @param internal made by the cluster for itself, such as {@code __coordinator}
 * @param createdIndex log index of the creation
 * @param version log index of the last change of the settings or of the number of partitions; changes compare it
 * @param partitions uids in order of the partition index
 */
public record Topic(
        TopicId id,
        String name,
        boolean internal,
        TopicConfig config,
        long createdIndex,
        long version,
        List<PartitionUid> partitions,
        TopicHistory history,
        KeyPlacementState keyPlacement,
        TopicGrowth growth) {

    /**
     * Throws {@code IllegalArgumentException} for no partitions, a negative index, or a version before the creation.
     */
    public Topic {
        Require.that(!partitions.isEmpty(), "a topic has at least one partition");
        Require.atLeast(createdIndex, 0, "created index");
        Require.atLeast(version, createdIndex, "version");
        Require.that(
                growth.splits().isEmpty() || growth.splits().getLast().count() <= partitions.size(),
                "the children of a split exist");
        partitions = List.copyOf(partitions);
    }

    /** A topic whose time of creation is unknown. */
    public Topic(
            TopicId id,
            String name,
            boolean internal,
            TopicConfig config,
            long createdIndex,
            long version,
            List<PartitionUid> partitions) {
        this(
                id,
                name,
                internal,
                config,
                createdIndex,
                version,
                partitions,
                TopicHistory.NONE,
                KeyPlacementState.UNKNOWN,
                TopicGrowth.NONE);
    }

    /** The same topic, at the same version. */
    public Topic with(KeyPlacementState state) {
        return new Topic(id, name, internal, config, createdIndex, version, partitions, history, state, growth);
    }

    /** The same topic, at the same version. */
    public Topic with(TopicGrowth next) {
        return new Topic(id, name, internal, config, createdIndex, version, partitions, history, keyPlacement, next);
    }

    /** The partition count by which the key at this offset was placed, if the topic has grown only by splits. */
    public int countAt(int partition, long offset) {
        for (int at = 0; at < growth.splits().size(); at++) {
            Split split = growth.splits().get(at);
            long fence = split.fenceOf(partition);
            if (partition < split.formerCount() && (fence == Split.UNSET || offset < fence)) {
                return split.formerCount();
            }
        }
        return partitions.size();
    }

    /** This topic with only the splits that a key index can follow: those with gaps, since the last other growth. */
    public Topic lineage() {
        List<Split> splits = growth.splits();
        int first = splits.size();
        int count = partitions.size();
        while (first > 0
                && splits.get(first - 1).gapped()
                && splits.get(first - 1).count() == count) {
            count = splits.get(--first).formerCount();
        }
        return first == 0 ? this : with(growth.withSplits(splits.subList(first, splits.size())));
    }

    /** The partition count by which a key index finds every key that the partition has ever had. */
    public int firstIndexedCount(int partition) {
        return lineage().countAt(partition, -1);
    }

    /** Whether applications neither see nor use the topic: it belongs to the brokers or to a mirror. */
    public boolean hidden() {
        return internal || TopicNames.isMirrorState(name);
    }

    /**
     * Hidden and compacted topics stay local, because each cleaning rewrites the whole log. So do topics with a key
     * index, which a new replica builds from the whole log.
     */
    public boolean supportsTiering() {
        return !hidden() && !config.cleanupPolicy().compacts() && !config.keyIndex();
    }

    /** The same topic with other settings and more partitions, at a new version. */
    public Topic altered(TopicConfig next, List<PartitionUid> all, long index) {
        KeyPlacementState state = next.keyIndex() ? keyPlacement : KeyPlacementState.UNKNOWN;
        return new Topic(id, name, internal, next, createdIndex, index, all, history, state, growth);
    }

    /** The same topic with another name and history. The version stays, because the settings do. */
    public Topic with(String nextName, TopicHistory nextHistory) {
        return new Topic(
                id, nextName, internal, config, createdIndex, version, partitions, nextHistory, keyPlacement, growth);
    }
}

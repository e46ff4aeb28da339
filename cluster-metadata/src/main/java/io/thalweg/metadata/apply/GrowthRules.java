package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.InvalidSetting;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicGrowth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What an alteration does to the {@link TopicGrowth} of a topic.
 *
 * @param config the settings after the alteration
 * @param count the number of partitions after the alteration
 */
record GrowthRules(Topic topic, TopicConfig config, int count, GrowthTerms terms) {

    @Nullable
    CommandReply refusal(int featureLevel) {
        if (terms.kind() != GrowthTerms.Kind.PLAIN && featureLevel < FeatureLevel.KEY_ORDER) {
            return FinaliseFeaturesHandler.notFinalised("a growth in key order", FeatureLevel.KEY_ORDER);
        }
        TopicGrowth growth = topic.growth();
        if (terms.kind() == GrowthTerms.Kind.COPIED) {
            return terms.splits().stream().allMatch(split -> split.count() <= count)
                    ? null
                    : rejected(RejectionReason.INVALID_REQUEST, "has fewer partitions than its splits");
        }
        if (!grows()) {
            return null;
        }
        if (!growth.isFenced()) {
            return rejected(
                    RejectionReason.INVALID_REQUEST,
                    "is still moving keys to its newest partitions; retry when all their parents have fences");
        }
        return switch (terms.kind()) {
            case KEYLESS ->
                growth.mark() != KeyMark.KEYED && growth.markIndex() == terms.markIndex()
                        ? null
                        : rejected(RejectionReason.STALE_VERSION, "has received records with keys");
            case FENCED -> splitRefusal();
            case PLAIN, COPIED -> TopicSettings.growthRefusal(topic, config);
        };
    }

    private @Nullable CommandReply splitRefusal() {
        int former = topic.partitions().size();
        if (count % former != 0) {
            return invalid("keeps the order of keys only with a multiple of " + former + " partitions");
        }
        return config.cleanupPolicy().compacts() && !config.keyIndex()
                ? invalid("is compacted, and can move its keys only with " + TopicConfig.KEY_INDEX + "=true")
                : null;
    }

    private boolean grows() {
        return count > topic.partitions().size();
    }

    /** Whether the topic has all that the terms copy. */
    boolean isCopiedAlready() {
        return terms.kind() != GrowthTerms.Kind.COPIED
                || splits().equals(topic.growth().splits());
    }

    private List<Split> splits() {
        List<Split> splits = new ArrayList<>(topic.growth().splits());
        if (terms.kind() == GrowthTerms.Kind.COPIED) {
            return terms.splits().stream().map(this::keepingFences).toList();
        } else if (grows() && terms.kind() == GrowthTerms.Kind.KEYLESS) {
            splits.clear();
        } else if (grows() && terms.kind() == GrowthTerms.Kind.FENCED) {
            splits.add(Split.begun(topic.partitions().size(), count, config.keyIndex()));
        }
        return List.copyOf(splits);
    }

    /** A child that has opened stays open. */
    private Split keepingFences(Split copy) {
        Split old = topic.growth().originOf(copy.formerCount());
        if (old == null || old.formerCount() != copy.formerCount()) {
            return copy;
        }
        List<Long> fences = new ArrayList<>(copy.fences());
        for (int parent = 0; parent < fences.size(); parent++) {
            fences.set(parent, fences.get(parent) == Split.UNSET ? old.fenceOf(parent) : copy.fenceOf(parent));
        }
        return copy.withFences(fences);
    }

    TopicGrowth result(ImageEdit edit) {
        TopicGrowth next = topic.growth().withSplits(splits());
        if (next.splits().isEmpty()) {
            next = next.withAbsorbed(Map.of());
        }
        return grows() && edit.counters().featureLevel() >= FeatureLevel.KEY_ORDER ? next.grownAt(edit.index()) : next;
    }

    /** Stores a topic. A leader writes a gap only when its epoch begins, so a child whose gap grows gets a new one. */
    static void store(ImageEdit edit, Topic old, Topic next) {
        edit.alter(old, next);
        for (int index = 0; index < next.partitions().size(); index++) {
            if (next.growth().gapOf(index) > old.growth().gapOf(index)) {
                Partition child =
                        Objects.requireNonNull(edit.partition(next.partitions().get(index)));
                edit.put(child.leader() == null ? child : child.withLeader(child.leader(), edit.epoch()));
            }
        }
    }

    private CommandReply invalid(String problem) {
        String key = TopicConfig.KEY_ORDER;
        return TopicSettings.refusal(new InvalidSetting(key, key, "topic '" + topic.name() + "' " + problem));
    }

    private CommandReply rejected(RejectionReason reason, String problem) {
        return new CommandReply.Rejected(
                reason, "topic '" + topic.name() + "' " + problem, Map.of("topic", topic.name()));
    }
}

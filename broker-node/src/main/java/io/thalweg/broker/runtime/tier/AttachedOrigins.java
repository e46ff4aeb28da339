package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.runtime.remote.TierEstimates;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierOrigin;
import io.thalweg.metadata.model.TierRoot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Finds the origins that the attached partitions of an image still need. */
public final class AttachedOrigins {

    private AttachedOrigins() {}

    /** One sentence for each origin of the partitions that this broker leads, or that have no leader. */
    public static List<String> warnings(ClusterImage image, BrokerId self, String adoptionError) {
        Map<String, LongSummaryStatistics> remaining = new TreeMap<>();
        for (Partition partition : image.partitions()) {
            TierRoot root = partition.tier();
            Inheritance inheritance = root.inheritance();
            if (inheritance.isAttached() && (partition.leader() == null || partition.ledBy(self))) {
                long bytes = TierEstimates.bytesFrom(root, inheritance.adoptedTo())
                        - TierEstimates.bytesFrom(root, inheritance.endOffset());
                inheritance.origins().stream()
                        .map(origin -> describe(origin, image))
                        .distinct()
                        .forEach(place -> remaining
                                .computeIfAbsent(place, unused -> new LongSummaryStatistics())
                                .accept(bytes));
            }
        }
        List<String> warnings = new ArrayList<>();
        remaining.forEach((place, bytes) -> warnings.add("restored records are still read from " + place
                + " until they are copied (about " + Math.max(1, bytes.getSum() >> 20) + " MiB in "
                + bytes.getCount() + (bytes.getCount() == 1 ? " partition)" : " partitions)")));
        if (!adoptionError.isEmpty()) {
            warnings.add("restored records cannot be copied: " + adoptionError);
        }
        return warnings;
    }

    /** The partitions of this cluster, present or deleted, whose segments a restored topic has yet to adopt. */
    static Map<PartitionUid, List<Inheritance>> inOwnTier(ClusterImage image) {
        Map<PartitionUid, List<Inheritance>> heirs = new HashMap<>();
        for (Partition partition : image.partitions()) {
            Inheritance inheritance = partition.tier().inheritance();
            for (TierOrigin origin : inheritance.origins()) {
                if (isOwn(origin, image)) {
                    heirs.computeIfAbsent(origin.uid(), unused -> new ArrayList<>())
                            .add(inheritance);
                }
            }
        }
        return heirs;
    }

    private static String describe(TierOrigin origin, ClusterImage image) {
        return isOwn(origin, image)
                ? "their original topic; its retention and erasure spare them"
                : origin.location().place() + "/" + origin.tierId() + "; keep that location";
    }

    private static boolean isOwn(TierOrigin origin, ClusterImage image) {
        return origin.tierId().equals(Objects.requireNonNull(image.tiering()).id());
    }
}

package io.thalweg.broker.app;

import io.thalweg.broker.log.StoredLog;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.image.SchemaEdit;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.planning.SkippedOffsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes the image of a quorum recovery skip the {@link LostNumbers}. Pure. */
public final class SurvivorNumbers {
    private final ClusterImage stored;
    private final BrokerId self;
    private final Map<PartitionUid, StoredLog> logs = new HashMap<>();
    private final long nowMillis;
    private final boolean reuseOffsets;

    /** @param stored the survivor's image before the recovery */
    public SurvivorNumbers(
            ClusterImage stored, BrokerId self, List<StoredLog> logs, long nowMillis, boolean reuseOffsets) {
        this.stored = stored;
        this.self = self;
        this.nowMillis = nowMillis;
        this.reuseOffsets = reuseOffsets;
        logs.forEach(log -> this.logs.merge(
                new PartitionUid(log.id().owner()), log, (one, twin) -> one.logEnd() >= twin.logEnd() ? one : twin));
    }

    /** Returns the image to start from. It has the same index. */
    public ClusterImage skip(ClusterImage recovered) {
        var edit = new ImageEdit(recovered, recovered.index());
        var lost = new LostNumbers(nowMillis - stored.timeMillis());
        var schemas = new SchemaEdit(recovered.schemas());
        schemas.reserveIds(lost.highestSchemaId(recovered.schemas().highestId()));
        for (Subject subject : recovered.schemas().subjects()) {
            if (subject.highestVersion() > 0) {
                int highest = lost.highestSchemaVersion(subject.highestVersion());
                schemas.put(new Subject(subject.name(), subject.config(), highest, edit.index()));
            }
        }
        edit.schemas(schemas.image(edit.index()));
        if (!reuseOffsets && SkippedOffsets.obstacle(recovered) == null) {
            for (Partition partition : recovered.partitions()) {
                if (SkippedOffsets.covers(recovered.topicOf(partition))) {
                    edit.put(partition.skippingTo(nextOffset(recovered, partition, lost), edit.index()));
                }
            }
        }
        return edit.restored();
    }

    private long nextOffset(ClusterImage recovered, Partition partition, LostNumbers sinceImage) {
        StoredLog log = logs.get(partition.uid());
        return SkippedOffsets.after(
                recovered, partition, log == null ? 0 : log.logEnd(), lostIn(partition.uid(), log, sinceImage));
    }

    private LostNumbers lostIn(PartitionUid uid, @Nullable StoredLog log, LostNumbers sinceImage) {
        if (log == null || log.damage() != null) {
            return sinceImage.withUnknownLag();
        }
        Partition old = stored.partition(uid);
        Holder holder = old == null ? null : old.holder(self);
        if (holder != null && stored.validated(holder)) {
            return sinceImage;
        }
        return log.lastAppendMillis() == 0
                ? sinceImage.withUnknownLag()
                : new LostNumbers(nowMillis - Math.min(stored.timeMillis(), log.lastAppendMillis()));
    }

    /** The line of the plan that says which offsets new records get. */
    String describe(ClusterImage recovered) {
        String reused = "Offsets:        reused. New records can get the offsets of lost ones";
        if (reuseOffsets) {
            return reused + ".";
        }
        String obstacle = SkippedOffsets.obstacle(recovered);
        return obstacle == null
                ? "Offsets:        skipped. New records follow a gap of at least " + LostNumbers.MIN_OFFSETS
                        + " offsets; --reuse-offsets leaves none."
                : reused + ", because " + obstacle + ".";
    }
}

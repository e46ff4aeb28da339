package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.GroupExpiry;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.TopicNames;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This broker's {@code offsets.retention}, and whether it applies in the cluster. Thread-safe. */
final class OffsetRetention {
    private final Supplier<ClusterImage> image;
    private volatile long millis = GroupExpiry.NEVER;

    OffsetRetention(Supplier<ClusterImage> image) {
        this.image = image;
    }

    void set(@Nullable Duration retention) {
        millis = retention == null ? GroupExpiry.NEVER : retention.toMillis();
    }

    long millis() {
        return millis;
    }

    /** Why the retention has no effect although it is set, or null. */
    @Nullable
    String obstacle() {
        if (millis == GroupExpiry.NEVER) {
            return null;
        }
        ClusterImage now = image.get();
        // The members are in the source, and a mirror writes only the offsets that change.
        boolean standby = now.topic(TopicNames.MIRROR_REGISTER) != null && now.topic(TopicNames.MIRROR_FENCE) == null;
        return standby ? "until this standby is promoted with `thalweg cluster promote`" : null;
    }
}

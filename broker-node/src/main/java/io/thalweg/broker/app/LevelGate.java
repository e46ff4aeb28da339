package io.thalweg.broker.app;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.FeatureLevel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withholds the images below {@link FeatureLevel#OLDEST_SERVED} from the rest of the broker, which therefore never
 * deals with such a level. Without an image, a broker hosts no partition, and reports no progress, so it is never
 * activated and never opens its client ports. Confined to the session's thread.
 */
final class LevelGate {

    private static final Logger LOG = LoggerFactory.getLogger(LevelGate.class);

    private final boolean awaitsUpgrade;
    private final Consumer<ClusterImage> onOldCluster;

    private BrokerEpoch registered = BrokerEpoch.NONE;
    private boolean withheld;
    private boolean reported;

    /** @param onOldCluster told once if the cluster is below the level, and this broker does not await an upgrade */
    LevelGate(boolean awaitsUpgrade, Consumer<ClusterImage> onOldCluster) {
        this.awaitsUpgrade = awaitsUpgrade;
        this.onOldCluster = onOldCluster;
    }

    void onRegistered(BrokerEpoch epoch) {
        registered = epoch;
    }

    /** Returns the changes since the last image that passed, or null if this image is withheld. */
    @Nullable
    ImageChanges pass(ClusterImage image, ImageChanges changes) {
        if (hasRefused()) {
            return null;
        }
        int level = image.counters().featureLevel();
        if (level >= FeatureLevel.OLDEST_SERVED) {
            ImageChanges passed = withheld ? ImageChanges.all(image.index()) : changes;
            withheld = false;
            return passed;
        }
        withheld = true;
        // An image from before the registration may be history, which the feed is replaying.
        if (!reported && image.index() >= registered.value()) {
            reported = true;
            if (awaitsUpgrade) {
                LOG.info(
                        "The cluster has feature level {}. This broker serves once the metadata leader has raised it, which requires that no broker of an earlier release is running",
                        level);
            } else {
                onOldCluster.accept(image);
            }
        }
        return null;
    }

    /** Whether the gate has found an old cluster, and stays closed. */
    boolean hasRefused() {
        return reported && !awaitsUpgrade;
    }
}

package io.thalweg.broker.simulation.share;

import io.thalweg.broker.share.ShareSettings;

/** The weakest of all settings that owners have received. A change reaches each owner at another time. */
final class SettingHistory {
    int minLockMillis = Integer.MAX_VALUE;
    int minBackoffMillis = Integer.MAX_VALUE;
    int minDeliveryLimit = Integer.MAX_VALUE;

    /** The lowest delivery limit that the queue had while it had no dead-letter topic. */
    int minDroppingLimit = Integer.MAX_VALUE;

    long minRetentionMillis = Long.MAX_VALUE;
    boolean lackedDeadLetterTopic;
    boolean everScheduled;
    boolean alwaysScheduled = true;

    void add(ShareSettings settings) {
        int limit = settings.deliveryLimit() == 0 ? Integer.MAX_VALUE : settings.deliveryLimit();
        minLockMillis = Math.min(minLockMillis, settings.lockMillis());
        minBackoffMillis = Math.min(minBackoffMillis, settings.backoffMillis());
        minDeliveryLimit = Math.min(minDeliveryLimit, limit);
        if (settings.deadLetterTopic() == null) {
            lackedDeadLetterTopic = true;
            minDroppingLimit = Math.min(minDroppingLimit, limit);
        }
        everScheduled |= settings.scheduled();
        alwaysScheduled &= settings.scheduled();
    }
}

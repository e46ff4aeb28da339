package io.thalweg.broker.config;

import java.time.Duration;
import java.util.List;

/** The limits of this broker's uploads to the bucket, and of its reads from there. */
public record TierLimits(long uploadBytesPerSecond, long tailBytes, long cacheBytes, Duration scrubInterval) {

    static final String UPLOAD_RATE = "tier.upload.bytes.per.second";
    static final String TAIL_BYTES = "tier.tail.bytes";
    static final String CACHE_BYTES = "tier.disk.cache.bytes";
    static final String SCRUB_INTERVAL = "tier.scrub.interval";

    static final List<Setting> CATALOGUE = List.of(
            new Setting(
                    UPLOAD_RATE,
                    "0",
                    "a whole number from 65536 to 1000000000000, or 0 for no limit",
                    "The maximum average rate at which this broker uploads segments to the bucket."),
            new Setting(
                    TAIL_BYTES,
                    "134217728",
                    "a whole number from 65536 to 1000000000000, or 0 for no limit",
                    "With a continuous backup, the upload backlog above which this broker uploads segments before they"
                            + " are full. A higher value saves PUTs, and lengthens a restore."),
            new Setting(
                    CACHE_BYTES,
                    "4294967296",
                    "a whole number from 65536 to 1000000000000, or 0 for no cache",
                    "The maximum space in data.dir for records that were downloaded from the bucket."),
            new Setting(
                    SCRUB_INTERVAL,
                    "10m",
                    "a duration up to 7d, or 0s for no scrub",
                    "How often this broker downloads one segment, to find corrupt blocks before a consumer needs"
                            + " them."));
}

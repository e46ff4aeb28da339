package io.thalweg.broker.runtime.tier;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * What goes wrong in the tiering of one broker. These are warnings and not problems of {@code cluster health}: a
 * rolling restart waits for a cluster without problems, and may be what repairs the credentials.
 *
 * @param damage the error of a recent read of a missing or corrupt object; empty if there was none
 * @param sweepError why deletions fail; empty if they do not
 * @param catalogOverdueMillis how long a due catalog has not been written
 */
public record TierHealth(UploadFigures uploads, String damage, String sweepError, long catalogOverdueMillis) {

    /** Buckets fail single requests in normal operation. */
    private static final long GRACE_MILLIS = 5_000;

    private static final long CATALOG_GRACE_MILLIS = 60_000;
    private static final double MIB = 1 << 20;

    /** Returns one sentence for each condition, given the broker's free disk space and how fast it shrinks. */
    public List<String> warnings(long freeBytes, long fillBytesPerMinute) {
        List<String> warnings = new ArrayList<>();
        if (uploads.failingMillis() >= GRACE_MILLIS) {
            String forecast =
                    fillBytesPerMinute > 0 ? ", enough for about " + time(freeBytes / fillBytesPerMinute) : "";
            warnings.add(String.format(
                    Locale.ROOT,
                    "uploads to the bucket have failed for %d s (%.0f MiB are waiting; the disk has %.0f MiB free%s): %s",
                    uploads.failingMillis() / 1_000,
                    uploads.backlogBytes() / MIB,
                    freeBytes / MIB,
                    forecast,
                    uploads.lastError()));
        }
        if (!damage.isEmpty()) {
            warnings.add("the bucket has a missing or corrupt object: " + damage);
        }
        if (!sweepError.isEmpty()) {
            warnings.add("deleted records stay in the bucket: " + sweepError);
        }
        if (catalogOverdueMillis >= CATALOG_GRACE_MILLIS) {
            warnings.add("the tier's catalog is " + catalogOverdueMillis / 1_000 + " s overdue, so deletions wait and a"
                    + " restore would lack recent uploads; check the bucket and the broker's log");
        }
        return warnings;
    }

    private static String time(long minutes) {
        return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
    }
}

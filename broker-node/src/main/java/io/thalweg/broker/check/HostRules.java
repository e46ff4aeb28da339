package io.thalweg.broker.check;

import io.thalweg.broker.config.ListenersSettings;
import io.thalweg.broker.net.OpenFiles;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Judges the figures of a host. Pure. */
final class HostRules {

    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    /** Classes, compiled code and stacks. */
    private static final long JVM_BYTES = 128 * MIB;

    private static final long SMALL_HEAP = 200 * MIB;
    private static final Duration SLOW_SYNC = Duration.ofMillis(50);
    private static final Duration CLOCK_SLACK = Duration.ofMinutes(1);
    private static final Duration LONG_UNUSED = Duration.ofDays(7);
    private static final Set<String> VOLATILE = Set.of("tmpfs", "ramfs", "overlay");
    private static final Pattern REMOTE = Pattern.compile("nfs.*|cifs|smb.*|9p|fuse.*");

    private HostRules() {}

    /** @param outside bound on direct memory and the store's together */
    static Finding memory(long heap, long outside, long total) {
        long most = heap + outside + JVM_BYTES;
        String text = "heap " + size(heap) + ", up to " + size(most) + " in total, of " + size(total);
        String remedy = "Add memory, or lower -Xmx in THALWEG_JAVA_OPTS.";
        if (heap + JVM_BYTES > total) {
            return Finding.problem(
                    "memory", text + ": the operating system will kill the broker when its heap fills", remedy);
        }
        if (most > total) {
            return Finding.warning("memory", text + ": the operating system may kill the broker under load", remedy);
        }
        if (heap > total / 2) {
            return Finding.warning(
                    "memory", text + ": little memory is left for the page cache, which serves reads", remedy);
        }
        return heap < SMALL_HEAP
                ? Finding.warning(
                        "memory",
                        text + ": the small heap will throttle producers",
                        "Set -Xmx512m or more in THALWEG_JAVA_OPTS.")
                : Finding.ok("memory", text);
    }

    static Finding openFiles(OpenFiles files, ListenersSettings.MostConnections wanted) {
        List<String> warnings = new ArrayList<>();
        files.bound(wanted, warnings::add);
        return warnings.isEmpty()
                ? Finding.ok("open files", files.limit() + " allowed")
                : Finding.warning("open files", warnings.get(0), "");
    }

    /** @param least free bytes below which a broker takes no writes */
    static Finding space(long free, long total, long least) {
        String text = size(free) + " free of " + size(total);
        String remedy = "Free or add space for data.dir.";
        if (free < least) {
            return Finding.problem("disk space", text + ": writes are rejected below " + size(least), remedy);
        }
        return free < Math.max(2 * least, total / 10)
                ? Finding.warning("disk space", text + ": writes stop at " + size(least), remedy)
                : Finding.ok("disk space", text);
    }

    static Finding disk(String fileSystem, Duration sync) {
        String text = String.format(Locale.ROOT, "%s, a sync takes %.1f ms", fileSystem, sync.toNanos() / 1e6);
        String remedy = "Put data.dir on an SSD or a block volume, with ext4 or XFS.";
        if (VOLATILE.contains(fileSystem)) {
            return Finding.warning(
                    "disk", text + ": the data is lost on reboot or when the container is removed", remedy);
        }
        if (REMOTE.matcher(fileSystem).matches()) {
            return Finding.warning(
                    "disk", text + ": file locks and syncs may be unreliable on this file system", remedy);
        }
        return sync.compareTo(SLOW_SYNC) > 0
                ? Finding.warning("disk", text + ": every write waits for a sync", remedy)
                : Finding.ok("disk", text);
    }

    /**
     * @param written when the data folder was last written; null for a new one
     * @param synchronised null if the system does not tell
     */
    static Finding clock(Instant now, @Nullable Instant written, @Nullable Boolean synchronised) {
        String text = now.truncatedTo(ChronoUnit.SECONDS).toString();
        String remedy = "Run chrony or systemd-timesyncd: retention, tokens and certificates depend on this clock.";
        Duration unused = written == null ? Duration.ZERO : Duration.between(written, now);
        if (unused.plus(CLOCK_SLACK).isNegative()) {
            return Finding.warning(
                    "clock", text + " is before the last write to the data directory, at " + written, remedy);
        }
        if (synchronised != null) {
            return synchronised
                    ? Finding.ok("clock", text + ", synchronised")
                    : Finding.warning("clock", text + " is not synchronised", remedy);
        }
        return unused.compareTo(LONG_UNUSED) > 0
                ? Finding.warning(
                        "clock",
                        text + " is " + unused.toDays() + " days after the last write to the data directory",
                        remedy)
                : new Finding(
                        Finding.Level.UNKNOWN,
                        "clock",
                        text + "; cannot determine without systemd whether it is synchronised",
                        "");
    }

    private static String size(long bytes) {
        return bytes < 2 * GIB ? bytes / MIB + " MiB" : String.format(Locale.ROOT, "%.1f GiB", (double) bytes / GIB);
    }
}

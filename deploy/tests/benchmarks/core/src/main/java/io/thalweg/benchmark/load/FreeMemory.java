package io.thalweg.benchmark.load;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/**
 * Warms up the machine's free memory. In a virtual machine, the first access to a page can take ten times as long as
 * later ones. That would penalize the system that writes more through the page cache.
 *
 * <p>The warm-up has a price: for some seconds after the release, the virtual disk can stall for hundreds of
 * milliseconds at a time, which dominates the tail latency of a system that syncs.
 */
public final class FreeMemory {
    private static final long MIN_MEGABYTES = 64;
    private static final long MAX_MEGABYTES = 8 << 10;

    private FreeMemory() {}

    /** Writes to half of the free memory, but at most 8 GiB, and releases it. Returns the rate in MB/s. */
    public static double touch() throws IOException, InterruptedException {
        long free =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getFreeMemorySize();
        long megabytes = Math.max(MIN_MEGABYTES, Math.min(MAX_MEGABYTES, (free >> 20) / 2));
        long began = System.nanoTime();
        int status = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms" + megabytes + "m",
                        "-Xmx" + megabytes + "m",
                        "-XX:+AlwaysPreTouch",
                        "-XX:+UseTransparentHugePages",
                        "-version")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
        if (status != 0) {
            throw new IOException("could not allocate " + megabytes + " MiB to warm up the free memory");
        }
        return (megabytes << 20) * 1e3 / (System.nanoTime() - began);
    }
}

package io.thalweg.benchmark.cluster;

import java.nio.file.Path;
import java.util.List;

/**
 * Where and with what a cluster runs. It is the same for all systems.
 *
 * @param home the root of the checkout
 * @param folder where the brokers keep their configuration, logs and data
 * @param javaHome of the JDK
 * @param heap of each broker, in the JVM's notation ({@code 1g}), or {@link #DEFAULT_HEAP}
 * @param lasting whether the warm-up is long enough for the JVM's optimizing compiler
 */
public record Site(Path home, Path folder, Path javaHome, String heap, boolean lasting) {
    /** The number of brokers of a cluster. */
    public static final int BROKERS = 3;

    /** Leaves the heap of a broker as the system's own start script sets it. */
    public static final String DEFAULT_HEAP = "default";

    private static final int FEW_PROCESSORS = 2;

    /** Returns the same site in a subdirectory. */
    public Site in(String name) {
        return new Site(home, folder.resolve(name), javaHome, heap, lasting);
    }

    public String java() {
        return javaHome.resolve("bin/java").toString();
    }

    /** @param defaults what the system's own start script sets */
    List<String> heapOptions(List<String> defaults) {
        return heap.equals(DEFAULT_HEAP) ? defaults : List.of("-Xms" + heap, "-Xmx" + heap);
    }

    /**
     * Whether all processes run without the optimizing compiler. In a short run on one or two CPUs, it would use half
     * of the CPU time.
     */
    public boolean isQuick() {
        return !lasting && Runtime.getRuntime().availableProcessors() <= FEW_PROCESSORS;
    }

    public List<String> compilerOptions() {
        return isQuick() ? List.of("-XX:TieredStopAtLevel=1") : List.of();
    }

    public Path broker(int id) {
        return folder.resolve("broker-" + id);
    }

    Path modules() {
        return home.resolve("deploy/tests");
    }
}

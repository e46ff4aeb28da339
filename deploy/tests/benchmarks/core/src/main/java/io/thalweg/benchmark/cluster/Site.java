package io.thalweg.benchmark.cluster;

import java.nio.file.Path;
import java.util.List;

/**
 * Where and with what a cluster runs; alike for all systems.
 *
 * @param home root of the checkout
 * @param folder where the brokers keep configuration, logs and data
 * @param javaHome of the JDK
 * @param heap of each broker and of the load generator, as the JVM writes it ({@code 1g})
 * @param lasting whether it is warmed up long enough for the JVM's optimizing compiler
 */
public record Site(Path home, Path folder, Path javaHome, String heap, boolean lasting) {
    /** Brokers of a cluster. */
    public static final int BROKERS = 3;

    private static final int FEW_PROCESSORS = 2;

    String java() {
        return javaHome.resolve("bin/java").toString();
    }

    List<String> heapOptions() {
        return List.of("-Xms" + heap, "-Xmx" + heap);
    }

    /**
     * Whether all processes do without the optimizing compiler: in a short run on one or two processors it would take
     * half of them.
     */
    boolean isQuick() {
        return !lasting && Runtime.getRuntime().availableProcessors() <= FEW_PROCESSORS;
    }

    List<String> compilerOptions() {
        return isQuick() ? List.of("-XX:TieredStopAtLevel=1") : List.of();
    }

    Path broker(int id) {
        return folder.resolve("broker-" + id);
    }

    Path modules() {
        return home.resolve("deploy/tests");
    }
}

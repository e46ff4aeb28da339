package io.thalweg.benchmark.load;

import java.nio.file.Path;

/**
 * What a load generator needs to measure another process.
 *
 * @param client {@link #THALWEG}, {@link #KCAT}, or a library that the script knows
 * @param build the checkout that provides Thalweg's command line and client for Node.js
 * @param script the load generator for Node.js
 * @param otherBootstrap the Kafka ports for a Kafka client, and the target cluster for a mirror
 */
public record Programs(String client, Path build, Path script, String otherBootstrap) {
    public static final String THALWEG = "thalweg";
    public static final String KCAT = "kcat";

    boolean isThalweg() {
        return client.equals(THALWEG);
    }
}

package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.cloud.CloudJob;
import io.thalweg.benchmark.cloud.CloudProcess;
import io.thalweg.benchmark.cluster.ThalwegSystem;

/** Measures Thalweg on cloud volumes. */
public final class ThalwegCloudLoad {
    private ThalwegCloudLoad() {}

    /** The arguments are a {@link CloudJob}. */
    public static void main(String[] args) {
        CloudProcess.run(
                CloudJob.of(args),
                new ThalwegSystem(),
                bootstrap ->
                        new ThalwegDriver(() -> ThalwegDriver.builder(bootstrap).connect()));
    }
}

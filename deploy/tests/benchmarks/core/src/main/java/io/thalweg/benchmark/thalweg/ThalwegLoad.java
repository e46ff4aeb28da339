package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.load.LoadProcess;
import java.io.IOException;

/** The load generator for Thalweg. */
public final class ThalwegLoad {
    private ThalwegLoad() {}

    /** See {@link LoadProcess}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        LoadProcess.run(bootstrap ->
                new ThalwegDriver(() -> ThalwegDriver.builder(bootstrap).connect()));
    }
}

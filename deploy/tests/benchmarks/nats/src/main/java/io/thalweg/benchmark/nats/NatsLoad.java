package io.thalweg.benchmark.nats;

import io.thalweg.benchmark.load.LoadProcess;
import java.io.IOException;

/** The load generator for NATS JetStream. */
public final class NatsLoad {
    private NatsLoad() {}

    /** See {@link LoadProcess}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        LoadProcess.run(NatsDriver::new);
    }
}

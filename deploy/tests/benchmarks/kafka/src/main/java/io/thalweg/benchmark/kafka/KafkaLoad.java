package io.thalweg.benchmark.kafka;

import io.thalweg.benchmark.load.LoadProcess;
import java.io.IOException;

/** The load generator for Kafka. */
public final class KafkaLoad {
    private KafkaLoad() {}

    /** See {@link LoadProcess}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        LoadProcess.run(KafkaDriver::new);
    }
}

package io.thalweg.benchmark.kafka;

import io.thalweg.benchmark.load.LoadProcess;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The load generator for Kafka. */
public final class KafkaLoad {
    private KafkaLoad() {}

    /** See {@link LoadProcess}. Each argument is a security setting of the clients, as {@code name=value}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Map<String, Object> security = new HashMap<>();
        for (String arg : args) {
            String[] parts = arg.split("=", 2);
            security.put(parts[0], parts[1]);
        }
        LoadProcess.run(bootstrap -> new KafkaDriver(bootstrap, security));
    }
}

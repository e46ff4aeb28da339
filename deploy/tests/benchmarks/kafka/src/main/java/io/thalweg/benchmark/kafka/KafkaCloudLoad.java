package io.thalweg.benchmark.kafka;

import io.thalweg.benchmark.cloud.CloudJob;
import io.thalweg.benchmark.cloud.CloudProcess;
import io.thalweg.benchmark.cluster.KafkaSystem;
import java.util.Map;

/** Measures Kafka on cloud volumes. */
public final class KafkaCloudLoad {
    private KafkaCloudLoad() {}

    /** The arguments are a {@link CloudJob}. */
    public static void main(String[] args) {
        CloudJob job = CloudJob.of(args);
        CloudProcess.run(job, new KafkaSystem(job.kafkaVersion()), bootstrap -> new KafkaDriver(bootstrap, Map.of()));
    }
}

package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoopSpec.Mode;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Workload.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Creates the topics of a workload, measures it, and deletes the topics. */
record JobRun(Driver driver, Job job, ProcessSet processes, Faults faults) {
    Map<Metric, Double> run() throws InterruptedException {
        Workload workload = job.workload();
        driver.awaitBrokers(processes.brokers().size());
        TopicSpec topic = workload.kind().needsKeyIndex() ? workload.topic().indexed() : workload.topic();
        List<String> created = new ArrayList<>();
        try {
            int idle = workload.records().idlePartitions();
            if (idle > 0 && workload.kind() != Kind.SCALE) {
                created.add(create(topic.other(topic.name() + "-idle", idle)));
            }
            if (workload.kind() == Kind.MIXED_RETENTION) {
                created.add(create(topic.keptForever()));
            }
            long began = System.nanoTime();
            created.add(create(topic));
            double createMillis = (System.nanoTime() - began) / 1e6;
            Map<Metric, Double> results = measure();
            results.put(Metric.CREATE_TOPIC, createMillis);
            if (workload.kind() == Kind.DAY) {
                // The deletion was part of the measurement.
                created.remove(topic.name());
            }
            return results;
        } finally {
            if (!workload.kind().killsBroker()) {
                created.forEach(driver::deleteTopic);
            }
        }
    }

    private String create(TopicSpec topic) {
        driver.createTopic(topic);
        return topic.name();
    }

    private Map<Metric, Double> measure() throws InterruptedException {
        Workload workload = job.workload();
        return switch (workload.kind()) {
            case PRODUCE, SINGLE, MIXED_RETENTION, UNINDEXED_PRODUCE, INDEXED_PRODUCE ->
                new ProduceRun(driver, workload, processes).run();
            case LATENCY -> new LatencyRun(driver, workload, processes).run();
            case CONSUME_HOT -> new ConsumeRun(driver, workload, processes).hot();
            case CONSUME_COLD -> new ConsumeRun(driver, workload, processes).cold();
            case CONSUME_ONE_COLD -> new ConsumeRun(driver, workload, processes).coldPartitions();
            case CONSUME_BEHIND -> new LaggingRun(driver, workload, processes).run();
            case CONSUME_IDLE -> new IdleConsumerRun(driver, workload, processes).run();
            case KILL_LEADER, KILL_CONTROLLER -> new GapRun(driver, workload, faults).run();
            case RESTART -> new RestartRun(driver, workload, faults).run();
            case DAY -> new DayRun(driver, workload, processes).run();
            case TRANSACTIONS -> new LoopRun(driver, workload, processes, Mode.TRANSACTIONS).run();
            case LISTEN_EXACTLY_ONCE -> new LoopRun(driver, workload, processes, Mode.EXACTLY_ONCE).run();
            case LISTEN_AT_LEAST_ONCE -> new LoopRun(driver, workload, processes, Mode.AT_LEAST_ONCE).run();
            case QUEUE, QUEUE_CALLS -> new QueueRun(driver, workload, processes, 0).run();
            case QUEUE_WITH_WORK -> new QueueRun(driver, workload, processes, 5).run();
            case STORED -> new StoredRun(driver, workload, processes).run();
            case SCALE -> new ScaleRun(driver, workload, processes, faults).run();
            case TIER_TRANSFER, TIER_SEGMENTS -> new TierRun(driver, workload, processes, faults).run();
            case LOOKUP -> new KeyRun(driver, workload, processes).lookups(1);
            case MULTI_LOOKUP -> new KeyRun(driver, workload, processes).lookups(100);
            case CONDITIONAL_APPEND -> new KeyRun(driver, workload, processes).appends(1);
            case ASYNC_APPEND -> new KeyRun(driver, workload, processes).appends(20);
            case SINGLE_TRANSACTIONS -> new TransactionRun(driver, workload, processes).run();
            case BUSY_LATENCY -> new BusyRun(driver, job, processes).run();
            case NODE_SEND,
                    NODE_SEND_BULK,
                    NODE_CONSUME,
                    NODE_WORK,
                    COMMAND_PRODUCE,
                    COMMAND_PRODUCE_JSON,
                    COMMAND_CONSUME,
                    COMMAND_CONSUME_JSON,
                    BACKUP,
                    MIRROR,
                    TOPIC_COPY -> new ProgramRun(driver, job, processes).run();
            case IDLE -> new IdleRun(workload, processes).run();
        };
    }
}

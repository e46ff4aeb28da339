package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.TopicSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** Measures latency while consumers in the same process, each with its own client, read a backlog again and again. */
final class BusyRun {
    private static final Duration POLL = Duration.ofMillis(100);

    private final Driver driver;
    private final Job job;
    private final ProcessSet processes;
    private final Failure failure = new Failure();
    private volatile boolean over;

    BusyRun(Driver driver, Job job, ProcessSet processes) {
        this.driver = driver;
        this.job = job;
        this.processes = processes;
    }

    Map<Metric, Double> run() throws InterruptedException {
        long backlog = Backlog.write(driver, job.workload());
        int consumers = job.workload().records().producers();
        CountDownLatch started = new CountDownLatch(consumers);
        List<Thread> threads = new ArrayList<>();
        Map<Metric, Double> results;
        try {
            while (threads.size() < consumers) {
                threads.add(Thread.ofPlatform().name("load-busy").start(() -> read(backlog, started)));
            }
            started.await();
            results = new LatencyRun(driver, job.workload(), processes).run();
        } finally {
            over = true;
            for (Thread thread : threads) {
                thread.join();
            }
        }
        failure.check();
        if (results.getOrDefault(Metric.FAILED_RECORDS, 0.0) > 0) {
            throw new IllegalStateException("some records did not arrive");
        }
        return results;
    }

    private void read(long backlog, CountDownLatch started) {
        TopicSpec topic = job.workload().topic();
        int passes = 0;
        try (Driver own = driver.connect(job.bootstrap());
                LoadConsumer consumer = own.consumer(topic.name(), topic.allPartitions())) {
            while (!over) {
                consumer.toBegin();
                long records = 0;
                while (records < backlog && !over) {
                    records += consumer.poll(POLL, value -> {});
                }
                if (passes++ == 0) {
                    started.countDown();
                }
            }
        } catch (RuntimeException e) {
            failure.done(e);
            started.countDown();
        }
    }
}

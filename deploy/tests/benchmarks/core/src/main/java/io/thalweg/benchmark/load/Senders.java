package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.load.Workload.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Producers that send as fast as their buffers allow, or one record at a time, each on its own thread. The latency of a
 * record counts from the call of send, which waits for space in the buffer.
 */
final class Senders {
    /** With mixed retention, the topics take turns in runs of this many records, so that both get large batches. */
    private static final int RUN_RECORDS = 250;

    private static final int MAX_CONNECTING = 10;
    private static final int RUNS_PER_KEPT_RUN = 10;

    private final Workload workload;
    private final Payloads payloads;
    private final List<Sender> senders = new ArrayList<>();
    private final AtomicLong failures = new AtomicLong();
    private final Failure crash = new Failure();
    private final Semaphore connecting = new Semaphore(MAX_CONNECTING);
    private final Phaser connected = new Phaser(1);
    private volatile boolean over;

    /** Starts to send. */
    Senders(Driver driver, Workload workload) {
        this.workload = workload;
        this.payloads =
                new Payloads(workload.records().bytes(), workload.records().keys());
        for (int number = 0; number < workload.records().producers(); number++) {
            senders.add(new Sender(
                    number,
                    workload.kind() == Kind.SINGLE
                            ? driver.separateProducer(workload.producer())
                            : driver.producer(workload.producer())));
        }
        connected.bulkRegister(senders.size());
        senders.forEach(Thread::start);
        connected.arriveAndAwaitAdvance();
    }

    /** Forgets the records that were acknowledged so far. */
    void restartMeter() {
        senders.forEach(sender -> sender.meter.restart());
    }

    /** Returns a copy of the latencies since the last restart. */
    Meter meter() {
        Meter all = new Meter();
        senders.forEach(sender -> all.add(sender.meter));
        return all;
    }

    /** Returns the number of acknowledged records since the last restart. */
    long acknowledged() {
        return senders.stream().mapToLong(sender -> sender.meter.records()).sum();
    }

    long failures() {
        return failures.get();
    }

    /** Stops sending, waits for the outcomes, and returns the total number of records sent. */
    long stop() throws InterruptedException {
        over = true;
        long records = 0;
        for (Sender sender : senders) {
            sender.join();
            records += sender.records;
        }
        crash.check();
        return records;
    }

    /** One producer and its thread. */
    private final class Sender extends Thread {
        private final int number;
        private final LoadProducer producer;
        private final Semaphore completed = new Semaphore(0);
        private final Meter meter = new Meter();

        /** To be read after the thread has ended. */
        private long records;

        Sender(int number, LoadProducer producer) {
            super("load-producer");
            this.number = number;
            this.producer = producer;
        }

        @Override
        public void run() {
            String topic = workload.topic().name();
            String kept = workload.kind() == Kind.MIXED_RETENTION
                    ? workload.topic().keptForever().name()
                    : topic;
            try (producer) {
                connect(topic);
                for (; !over; records++) {
                    if (workload.kind() == Kind.SINGLE) {
                        sendAndWait(topic, records + number);
                    } else {
                        send(records / RUN_RECORDS % RUNS_PER_KEPT_RUN == 0 ? kept : topic, records);
                    }
                }
                producer.flush();
            } catch (RuntimeException e) {
                crash.done(e);
            }
        }

        /** Opens the connections of a separate producer and waits for the others, so that this is not measured. */
        private void connect(String topic) {
            connecting.acquireUninterruptibly();
            try {
                if (workload.kind() == Kind.SINGLE) {
                    for (int partition : workload.topic().allPartitions()) {
                        producer.send(topic, partition, null, payloads.value(records++), crash);
                    }
                    producer.flush();
                }
            } finally {
                connecting.release();
                connected.arriveAndAwaitAdvance();
            }
        }

        private void send(String topic, long record) {
            long began = System.nanoTime();
            producer.send(
                    topic,
                    LoadProducer.ANY_PARTITION,
                    payloads.key(record),
                    payloads.value(record),
                    failure -> done(began, failure));
        }

        /** Writes to the partitions in turn, so that the partitioners of the clients make no difference. */
        private void sendAndWait(String topic, long record) {
            long began = System.nanoTime();
            int partition = (int) (record % workload.topic().partitions());
            producer.send(topic, partition, null, payloads.value(record), failure -> {
                done(began, failure);
                completed.release();
            });
            completed.acquireUninterruptibly();
        }

        private void done(long began, @Nullable Throwable failure) {
            if (failure == null) {
                meter.complete(System.nanoTime() - began);
            } else if (failures.getAndIncrement() == 0) {
                failure.printStackTrace();
            }
        }
    }
}

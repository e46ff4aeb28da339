package io.thalweg.benchmark.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Measures threads that each wait for one call at a time. Used once. */
final class Callers {
    private final Workload workload;
    private final ProcessSet processes;
    private final int callers;
    private final CountDownLatch started;
    private volatile boolean over;

    interface Call {
        /** @param number differs in every call, and its remainder by the number of callers identifies the caller */
        void run(long number);
    }

    Callers(Workload workload, ProcessSet processes) {
        this.workload = workload;
        this.processes = processes;
        this.callers = workload.records().producers();
        this.started = new CountDownLatch(callers);
    }

    Map<Metric, Double> measure(int recordsPerCall, Call call) throws InterruptedException {
        Meter meter = new Meter();
        Failure failure = new Failure();
        List<Thread> threads = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            int first = caller;
            threads.add(new Thread(() -> repeat(call, first, meter, failure), "load-caller"));
        }
        threads.forEach(Thread::start);
        Meter window = new Meter();
        Usage used;
        try {
            // A first call connects, and may wait for a coordinator.
            started.await();
            TimeUnit.SECONDS.sleep(workload.span().leadInSeconds());
            Usage begin = processes.usage();
            meter.restart();
            TimeUnit.SECONDS.sleep(workload.span().seconds());
            window.add(meter);
            used = processes.since(begin);
        } finally {
            over = true;
            for (Thread thread : threads) {
                thread.join();
            }
        }
        failure.check();
        Map<Metric, Double> results = Throughput.of(
                window.records() * recordsPerCall, workload.records().bytes(), used);
        results.put(Metric.CALL_P50, window.millis(50));
        results.put(Metric.CALL_P99, window.millis(99));
        results.put(Metric.BROKER_MEGABYTES, processes.brokerMegabytes());
        return results;
    }

    private void repeat(Call call, int first, Meter meter, Failure failure) {
        try {
            for (long number = first; !over; number += callers) {
                long began = System.nanoTime();
                call.run(number);
                meter.complete(System.nanoTime() - began);
                if (number == first) {
                    started.countDown();
                }
            }
        } catch (RuntimeException e) {
            failure.done(e);
        } finally {
            started.countDown();
        }
    }
}

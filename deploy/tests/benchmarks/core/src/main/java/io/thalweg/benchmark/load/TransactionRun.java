package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures transactions of one record. Each caller has its own producer. */
record TransactionRun(Driver driver, Workload workload, ProcessSet processes) {
    Map<Metric, Double> run() throws InterruptedException {
        String topic = workload.topic().name();
        Payloads payloads = new Payloads(workload.records().bytes(), 0);
        Tally committed = new Tally();
        List<LoadTransactions> producers = new ArrayList<>();
        try {
            while (producers.size() < workload.records().producers()) {
                producers.add(driver.transactions(topic + "-" + producers.size()));
            }
            Map<Metric, Double> results = new Callers(workload, processes).measure(1, number -> {
                producers.get((int) (number % producers.size())).commit(topic, payloads.value(number));
                committed.add(payloads.value(number));
            });
            committed.requireIn(driver, workload.topic());
            return results;
        } finally {
            producers.forEach(LoadTransactions::close);
        }
    }
}

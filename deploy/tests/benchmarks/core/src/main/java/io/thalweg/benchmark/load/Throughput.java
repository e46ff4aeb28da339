package io.thalweg.benchmark.load;

import java.util.EnumMap;
import java.util.Map;

/** The rates and costs that follow from a number of records and the time that they took. */
final class Throughput {
    private Throughput() {}

    static Map<Metric, Double> of(long records, int recordBytes, Usage used) {
        if (records == 0) {
            throw new IllegalStateException("no record was completed in the measured time");
        }
        double bytes = (double) records * recordBytes;
        Map<Metric, Double> results = new EnumMap<>(used.conditions());
        results.put(Metric.RECORDS_PER_SECOND, records / used.seconds());
        results.put(Metric.MEGABYTES_PER_SECOND, bytes / 1e6 / used.seconds());
        results.put(Metric.CPU_SECONDS_PER_GIGABYTE, used.cpuSeconds() / (bytes / 1e9));
        results.put(Metric.RECORDS_PER_CPU_SECOND, records / used.cpuSeconds());
        results.put(Metric.BROKER_CPU_MICROS, used.brokers() / ProcFormat.TICKS_PER_SECOND * 1e6 / records);
        return results;
    }
}

package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;

/**
 * One figure of one measurement.
 *
 * @param system the title of the system
 * @param attempt the number of the try, from 1
 * @param scenario the name of the scenario
 */
record Sample(String system, int attempt, String scenario, Metric metric, double value) {
    String line() {
        return String.join("\t", system, Integer.toString(attempt), scenario, metric.name(), Double.toString(value));
    }

    static Sample of(String line) {
        String[] fields = line.split("\t", -1);
        return new Sample(
                fields[0],
                Integer.parseInt(fields[1]),
                fields[2],
                Metric.valueOf(fields[3]),
                Double.parseDouble(fields[4]));
    }
}

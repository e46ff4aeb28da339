package io.thalweg.benchmark.report;

import java.util.Collection;
import java.util.Optional;

/**
 * What several runs gave.
 *
 * @param median the middle one, or the mean of the two in the middle
 * @param lowest the lowest
 * @param highest the highest
 * @param count the number of runs
 */
record Spread(double median, double lowest, double highest, int count) {

    static Optional<Spread> ofAny(Collection<Double> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(of(values));
    }

    /** @param values at least one */
    static Spread of(Collection<Double> values) {
        double[] sorted = values.stream().mapToDouble(each -> each).sorted().toArray();
        if (sorted.length == 0) {
            throw new IllegalArgumentException("no values");
        }
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(median, sorted[0], sorted[sorted.length - 1], sorted.length);
    }
}

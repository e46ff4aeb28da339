package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.load.Metric;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when a warm-up is over: the rates have stopped rising, and the JIT compilers are almost idle. A flat rate
 * alone is not enough, because it can stay flat for as long as the compilers take their share of the CPUs.
 */
public final class SteadyState {
    /** The rule, for the description of the method. */
    public static final String RULE = "a round is at most 5% faster than the best earlier one, per second and per CPU"
            + " second, and the JIT compilers use less than 0.15 CPUs";

    private static final double MAX_GAIN = 1.05;
    private static final double MAX_COMPILER_CPUS = 0.15;

    private final Map<Metric, Double> best = new EnumMap<>(Metric.class);

    /** Adds the figures of a round, and returns whether the system is now steady. */
    public boolean add(Map<Metric, Double> round) {
        boolean steady = round.getOrDefault(Metric.COMPILER_CORES, 0.0) < MAX_COMPILER_CPUS;
        for (Metric metric : List.of(Metric.RECORDS_PER_SECOND, Metric.RECORDS_PER_CPU_SECOND)) {
            double rate = round.getOrDefault(metric, 0.0);
            steady &= rate <= MAX_GAIN * best.getOrDefault(metric, 0.0);
            best.merge(metric, rate, Math::max);
        }
        return steady;
    }
}

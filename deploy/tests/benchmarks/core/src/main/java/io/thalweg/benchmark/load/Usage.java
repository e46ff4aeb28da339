package io.thalweg.benchmark.load;

import java.util.Map;

/**
 * Elapsed time and CPU time, either as a reading of the counters or as the difference of two readings. CPU times are in
 * ticks.
 *
 * @param nanos elapsed time
 * @param brokers of the measured brokers
 * @param own of this load generator
 * @param compilers the part of {@code brokers} and {@code own} that the JIT compilers used
 * @param standby of the idle brokers and load generators of other systems
 * @param machine of the whole machine
 */
record Usage(long nanos, long brokers, long own, long compilers, long standby, long machine) {
    static final Usage NONE = new Usage(0, 0, 0, 0, 0, 0);

    Usage plus(Usage other) {
        return plus(other, 1);
    }

    Usage withMoreBrokerTicks(long ticks) {
        return new Usage(nanos, brokers + ticks, own, compilers, standby, machine + ticks);
    }

    Usage withOwnTicks(long ticks) {
        return new Usage(nanos, brokers, ticks, compilers, standby, machine);
    }

    Usage minus(Usage other) {
        return plus(other, -1);
    }

    /** Adds a multiple or a share of another usage. */
    Usage plus(Usage other, double factor) {
        return new Usage(
                nanos + Math.round(factor * other.nanos),
                brokers + Math.round(factor * other.brokers),
                own + Math.round(factor * other.own),
                compilers + Math.round(factor * other.compilers),
                standby + Math.round(factor * other.standby),
                machine + Math.round(factor * other.machine));
    }

    double seconds() {
        return nanos / 1e9;
    }

    /** Returns the CPU seconds of the brokers and the load generator. */
    double cpuSeconds() {
        return (brokers + own) / ProcFormat.TICKS_PER_SECOND;
    }

    /** Returns the average number of CPUs that these ticks kept busy. */
    double cpus(long ticks) {
        return Math.max(0, ticks) / ProcFormat.TICKS_PER_SECOND / seconds();
    }

    /** Returns the figures that show how warm the JVMs were, and how idle the rest of the machine was. */
    Map<Metric, Double> conditions() {
        return Map.of(
                Metric.COMPILER_CORES, cpus(compilers),
                Metric.STANDBY_CORES, cpus(standby),
                Metric.FOREIGN_CORES, cpus(machine - brokers - own - standby));
    }
}

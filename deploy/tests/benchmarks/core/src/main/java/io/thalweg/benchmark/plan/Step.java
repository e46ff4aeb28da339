package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.cluster.SystemUnderTest;

/**
 * One measurement.
 *
 * @param attempt the number of the try, from 1
 */
public record Step(Scenario scenario, SystemUnderTest system, int attempt) {
    @Override
    public String toString() {
        return scenario.name() + " on " + system.title() + ", try " + attempt;
    }
}

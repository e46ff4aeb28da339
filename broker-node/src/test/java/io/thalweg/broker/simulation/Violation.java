package io.thalweg.broker.simulation;

/** An invariant does not hold. */
public final class Violation extends RuntimeException {
    public Violation(String invariant, String message) {
        super(invariant + ": " + message);
    }
}

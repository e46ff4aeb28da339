package io.thalweg.broker.simulation.coordinator;

/** The clients, faults and invariants of one feature. */
public interface Workload {
    /** Starts the clients, and schedules faults. The coordinators are serving. */
    void start();

    /** The faults end. */
    default void heal() {}

    /** Runs the clock until all work is done, and checks the result. */
    void finish();
}

package io.thalweg.benchmark.load;

/** Lets a run act on the broker processes, which another process owns. */
@FunctionalInterface
interface Faults {
    /**
     * Returns when the broker's process has ended.
     *
     * @param action {@link LoadProcess#KILL} or {@link LoadProcess#RESTART}
     */
    void inject(String action, int broker);
}

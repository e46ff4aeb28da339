package io.thalweg.broker.app;

/** Debounces a fault, so that readiness does not flap. Pure; used by one thread. */
final class Hysteresis {

    /** A fault counts once it has lasted this long. */
    static final long TRIP_MILLIS = 2_000;

    /** Longer than the 10 s after which a replica that has rejoined, but is still too slow, leaves its set again. */
    static final long RESET_MILLIS = 15_000;

    private boolean faulty;
    private long sinceMillis;
    private boolean tripped;

    void update(boolean fault, long nowMillis) {
        if (fault != faulty) {
            faulty = fault;
            sinceMillis = nowMillis;
        }
        if (nowMillis - sinceMillis >= (fault ? TRIP_MILLIS : RESET_MILLIS)) {
            tripped = fault;
        }
    }

    /** Records a fault that needs no confirmation. */
    void trip() {
        faulty = true;
        tripped = true;
    }

    boolean tripped() {
        return tripped;
    }
}

package io.thalweg.broker.simulation;

import io.thalweg.metadata.model.Degradation.Cause;

/** The faults of a broker that stays alive, each with its expected diagnosis and the time allowed for the demotion. */
enum Sickness {
    HUNG_SYNCS(Cause.STALLED_DISK, 3_000),
    HUNG_WRITES(Cause.STALLED_DISK, 3_000),
    STALLS(Cause.STALLED_DISK, 3_000),
    SLOW_SYNCS(Cause.SLOW_DISK, 5_000),
    LONG_PAUSES(Cause.UNRESPONSIVE, 3_000),
    SHORT_PAUSES(Cause.UNRESPONSIVE, 11_000),
    LOSSY_LINKS(Cause.SLOW_NETWORK, 15_000);

    final Cause cause;
    final long demotionMillis;

    Sickness(Cause cause, long demotionMillis) {
        this.cause = cause;
        this.demotionMillis = demotionMillis;
    }

    void inflict(Simulation simulation, SimBroker broker, long millis) {
        SimClock clock = simulation.clock();
        SimHardware hardware = broker.session().hardware();
        clock.note("%s on broker %s for %s ms", this, broker.id(), millis);
        switch (this) {
            case HUNG_SYNCS -> hardware.hang(millis, false);
            case HUNG_WRITES -> hardware.hang(millis, true);
            case STALLS -> repeat(clock, 7_000, millis, () -> hardware.hang(2_000, false));
            case LONG_PAUSES -> repeat(clock, 7_000, millis, () -> broker.pause(3_000));
            case SHORT_PAUSES -> repeat(clock, 4_000, millis, () -> broker.pause(1_500));
            case SLOW_SYNCS -> {
                hardware.slowSyncs(300);
                clock.in(millis, () -> hardware.slowSyncs(0));
            }
            case LOSSY_LINKS ->
                simulation.brokers().forEach(peer -> simulation.network().losePackets(broker.id(), peer.id(), millis));
        }
    }

    private static void repeat(SimClock clock, long periodMillis, long millis, Runnable fault) {
        for (long at = 0; at < millis; at += periodMillis) {
            clock.in(at, fault);
        }
    }
}

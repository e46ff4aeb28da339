package io.thalweg.broker.simulation;

/**
 * Faults at the worst moments of an election, in runs whose producers pause. Under steady load, the next append would
 * repair most mistakes before a random fault could expose them.
 */
final class ElectionFaults {
    private static final long STORM_MILLIS = 600;

    private final Simulation simulation;
    private final SimClock clock;
    /** Until then, faults follow the last one with a high probability. */
    private long stormUntil;

    ElectionFaults(Simulation simulation) {
        this.simulation = simulation;
        this.clock = simulation.clock();
    }

    /** A new leader takes a few records that reach one follower at most, and is deposed. */
    void onElected(SimBroker leader) {
        if (!simulation.variant().idling() || !clock.chance(isStorm() ? 0.3 : 0.1)) {
            return;
        }
        after(0, () -> {
            SimBroker spared = simulation.randomBroker();
            long millis = clock.between(200, 1_500);
            for (SimBroker other : simulation.brokers()) {
                if (!other.id().equals(spared.id())) {
                    simulation.chaos().cut(leader, other, millis);
                    simulation.chaos().cut(other, leader, millis);
                }
            }
            simulation.writeFor(clock.between(20, 60));
            stormUntil = clock.now() + STORM_MILLIS;
            if (clock.chance(0.3)) {
                after(60, () -> simulation.chaos().logStart(leader));
            }
            after(clock.between(60, 120), () -> simulation.chaos().fence(leader));
        });
    }

    /** The power fails while a truncation may not be durable. */
    void onTruncation() {
        if (isPause() && clock.chance(0.5)) {
            after(clock.between(0, 30), this::cutPower);
        }
    }

    /** The power fails while some replicas have adopted an epoch and others have not, and one broker stays down. */
    void onAdoption() {
        if (simulation.variant().idling() && simulation.plan().recovering() && clock.chance(0.02)) {
            after(clock.between(5, 40), () -> {
                SimBroker lost = simulation.randomBroker();
                if (lost.up()) {
                    simulation.chaos().loseForLong(lost);
                }
                cutPower();
            });
        }
    }

    /** The power fails before an established leader has written a batch. */
    void onEstablished() {
        if (isPause() && simulation.plan().recovering() && clock.chance(isStorm() ? 0.5 : 0.05)) {
            after(clock.between(0, 30), this::cutPower);
        }
    }

    private boolean isPause() {
        return simulation.variant().idling() && simulation.isIdle();
    }

    private boolean isStorm() {
        return clock.now() < stormUntil;
    }

    private void cutPower() {
        simulation.brokers().forEach(simulation.chaos()::crashPower);
    }

    private void after(long millis, Runnable fault) {
        clock.in(millis, () -> {
            if (!simulation.chaos().isOver() && simulation.hasBrokerFaults()) {
                fault.run();
            }
        });
    }
}

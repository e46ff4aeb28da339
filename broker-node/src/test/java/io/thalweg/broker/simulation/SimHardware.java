package io.thalweg.broker.simulation;

import io.thalweg.broker.membership.CpuShortage;
import io.thalweg.broker.membership.Watchdog;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Vitals;
import java.util.concurrent.CompletableFuture;

/** The delays of one broker's disk and CPU, and the production {@link Watchdog} that measures them and its links. */
final class SimHardware implements Watchdog.Probes {
    static final long PING_TIMEOUT_MILLIS = 5_000;

    private final SimBroker broker;
    private final Simulation simulation;
    private final SimClock clock;
    private Vitals vitals = Vitals.NONE;
    private long extraMillis;
    private long cpuWaitMillis;
    private long hungUntil;
    private long writesHungUntil;

    SimHardware(SimBroker broker, Simulation simulation) {
        this.broker = broker;
        this.simulation = simulation;
        this.clock = simulation.clock();
    }

    /** Starts the watchdog of a new process. */
    void watch() {
        tick(new Watchdog(broker.id(), this, new CpuShortage(), clock::now), broker.life());
    }

    private void tick(Watchdog watchdog, long life) {
        if (broker.life() != life) {
            return;
        }
        if (!processPaused()) {
            watchdog.tick(simulation.metadata().image());
            vitals = watchdog.vitals();
        }
        clock.in(Watchdog.TICK_MILLIS, () -> tick(watchdog, life));
    }

    Vitals vitals() {
        return vitals;
    }

    void slowSyncs(long millis) {
        extraMillis = millis;
    }

    /** No sync completes for this time. If writes hang too, they block the partition loop, but not the session. */
    void hang(long millis, boolean writes) {
        hungUntil = clock.now() + millis;
        if (writes) {
            writesHungUntil = hungUntil;
            broker.pause(millis);
        }
    }

    /**
     * The process runs only in short slices for this time. It waits longer as its backlog grows, up to the given
     * maximum, and the kernel reports each wait when it is over.
     */
    void starve(long millis, long maxWaitMillis) {
        long at = 0;
        while (at < millis) {
            long wait = clock.between(50, Math.min(maxWaitMillis, 100 + at / 2));
            clock.in(at, () -> broker.pause(wait));
            clock.in(at + wait, () -> cpuWaitMillis += wait);
            at += wait + clock.between(250, 400);
        }
    }

    @Override
    public CompletableFuture<?> networkThreads() {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public long cpuWaitMillis() {
        return cpuWaitMillis;
    }

    /** Returns how much longer than usual a sync takes that starts now. */
    long syncDelayMillis() {
        return extraMillis + Math.max(0, hungUntil - clock.now());
    }

    boolean processPaused() {
        return broker.paused() && clock.now() >= writesHungUntil;
    }

    @Override
    public CompletableFuture<?> disk() {
        var done = new CompletableFuture<Boolean>();
        clock.in(syncDelayMillis() + clock.between(1, simulation.plan().syncMillis()), () -> done.complete(true));
        return done;
    }

    @Override
    public CompletableFuture<?> ping(Broker peer) {
        var done = new CompletableFuture<Boolean>();
        long millis = clock.delay(4, 120) + simulation.network().retransmissionMillis(broker.id(), peer.id());
        clock.in(Math.min(millis, PING_TIMEOUT_MILLIS), () -> respond(simulation.broker(peer.id()), done));
        return done;
    }

    private void respond(SimBroker peer, CompletableFuture<Boolean> done) {
        if (peer.session().hardware().processPaused() || simulation.network().isCut(broker.id(), peer.id())) {
            clock.in(20, () -> respond(peer, done));
        } else {
            done.complete(true);
        }
    }

    @Override
    public long storeOperation() {
        return 0;
    }
}

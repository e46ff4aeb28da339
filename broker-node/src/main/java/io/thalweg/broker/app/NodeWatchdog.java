package io.thalweg.broker.app;

import io.thalweg.broker.membership.Watchdog;
import io.thalweg.broker.metrics.CpuWait;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.RoomMeters;
import io.thalweg.broker.net.LinkProbes;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.peer.PeerStreams;
import io.thalweg.metadata.app.MetadataNode;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs the {@link Watchdog}, and reports a shortage of CPU time to the components whose timeouts depend on it. */
record NodeWatchdog(
        Watchdog watchdog, LinkProbes links, ImageView view, MetadataNode voter, LeaseGrace grace, PeerStreams peers) {

    /** @param timer a thread that does nothing else, because the watchdog measures its waiting time */
    void start(ScheduledExecutorService timer, MetricsRegistry metrics) {
        timer.scheduleWithFixedDelay(this::tick, 0, Watchdog.TICK_MILLIS, TimeUnit.MILLISECONDS);
        CpuWait.register(metrics, () -> watchdog.vitals().starved());
        RoomMeters.diskDelay(metrics, () -> watchdog.vitals().diskMillis());
    }

    private void tick() {
        links.expire();
        watchdog.tick(view.image());
        if (watchdog.vitals().starved()) {
            voter.onStarved();
        }
        grace.setStarved(voter.isStarved());
        peers.setStarved(voter.isStarved());
    }
}

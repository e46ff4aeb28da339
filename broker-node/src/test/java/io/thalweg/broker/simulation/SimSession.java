package io.thalweg.broker.simulation;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.controller.Leases;
import io.thalweg.metadata.controller.Supervision;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.StorageSequences;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One process life's session with the metadata leader: registers, heartbeats, and starts over with every new leader and
 * after every silence. The two directions can be cut apart.
 */
final class SimSession {
    private static final long RECONNECT_MILLIS = 40;

    private final SimBroker broker;
    private final Simulation simulation;
    private final SimClock clock;
    private final SimHardware hardware;
    private final boolean supervised;
    private long leasedUntil;
    private long brokenLeaseIndex = -1;
    private long revocation;
    private long lastResponseAt;
    private @Nullable BrokerRegistration registration;
    private long term = -1;
    private long heardMillis;
    private boolean sendingCut;
    private boolean hearingCut;

    SimSession(SimBroker broker, Simulation simulation) {
        this.broker = broker;
        this.simulation = simulation;
        this.clock = simulation.clock();
        this.hardware = new SimHardware(broker, simulation);
        this.supervised = simulation.variant().supervision() != null;
    }

    /** A new process life, which registers what its disk says. */
    void begin(SimDisk.Opened opened) {
        registration = registration(opened);
        term = -1;
        leasedUntil = 0;
        if (supervised) {
            hardware.watch();
        }
        connect(broker.life());
    }

    private BrokerRegistration registration(SimDisk.Opened opened) {
        return new BrokerRegistration(
                broker.id(),
                new UUID(broker.id().value(), 1_000 + broker.life()),
                broker.disk().storageId(),
                new TreeMap<>(),
                "",
                RestartKind.valueOf(opened.kind().name()),
                broker.disk().previousEpoch(),
                opened.position(),
                opened.lossy().stream()
                        .map(log -> new PartitionUid(log.owner()))
                        .distinct()
                        .toList(),
                FeatureLevel.SUPPORTED);
    }

    private void connect(long life) {
        if (broker.life() != life) {
            return;
        }
        term = -1;
        BrokerRegistration mine = Objects.requireNonNull(registration);
        clock.in(clock.delay(10, 100), () -> {
            if (broker.life() != life) {
                return;
            }
            if (hardware.processPaused() || sendingCut || !simulation.metadata().leading()) {
                clock.in(RECONNECT_MILLIS, () -> connect(life));
                return;
            }
            long openedIn = simulation.metadata().term();
            simulation
                    .metadata()
                    .submit(
                            new Command.RegisterBroker(mine),
                            reply -> clock.in(clock.delay(4, 60), () -> answered(life, openedIn, reply)),
                            () -> clock.in(RECONNECT_MILLIS, () -> connect(life)));
        });
    }

    private void answered(long life, long openedIn, CommandReply reply) {
        if (broker.life() != life) {
            return;
        }
        boolean lost = hearingCut
                || hardware.processPaused()
                || openedIn != simulation.metadata().term();
        if (lost || !(reply instanceof CommandReply.Accepted accepted)) {
            clock.in(RECONNECT_MILLIS, () -> connect(life));
            return;
        }
        BrokerEpoch epoch = accepted.brokerEpoch();
        term = openedIn;
        revocation = 0;
        heardMillis = clock.now();
        simulation.metadata().opened(new BrokerIdentity(broker.id(), epoch));
        broker.registered(epoch);
        broker.offerImage(simulation.metadata().image());
        clock.in(clock.between(0, supervision().heartbeatMillis()), () -> heartbeat(life, openedIn));
    }

    private void heartbeat(long life, long openedIn) {
        if (broker.life() != life || term != openedIn) {
            return;
        }
        boolean reachable =
                simulation.metadata().leading() && simulation.metadata().term() == openedIn;
        if (reachable && !hearingCut) {
            heardMillis = clock.now();
        }
        boolean silent = clock.now() - heardMillis > supervision().sessionMillis() / 2;
        if (!hardware.processPaused() && (!simulation.metadata().isTerm(openedIn) || silent)) {
            BrokerIdentity identity = new BrokerIdentity(broker.id(), broker.epoch());
            clock.in(clock.delay(5, 300), simulation.metadata().breakOf(openedIn, identity));
            connect(life);
            return;
        }
        if (reachable && !sendingCut && !hardware.processPaused()) {
            BrokerIdentity identity = new BrokerIdentity(broker.id(), broker.epoch());
            long image = broker.imageIndex();
            StorageSequences mark =
                    new StorageSequences(broker.disk().synced(), broker.disk().written());
            long sent = clock.now();
            long obeyed = revocation;
            clock.in(clock.delay(3, 40), () -> {
                simulation.metadata().heartbeat(openedIn, identity, image, mark);
                if (supervised && simulation.metadata().isTerm(openedIn)) {
                    respond(sent, simulation.metadata().renew(identity, hardware.vitals(), image, obeyed));
                }
            });
        }
        clock.in(supervision().heartbeatMillis(), () -> heartbeat(life, openedIn));
    }

    private void respond(long sentMillis, Leases.Grant grant) {
        lastResponseAt = Math.max(lastResponseAt, clock.now() + clock.delay(3, 40));
        clock.at(lastResponseAt, () -> {
            if (hears() && grant.revocation() > 0) {
                leasedUntil = 0;
                revocation = grant.revocation();
            } else if (hears() && grant.millis() > 0) {
                leasedUntil = sentMillis + grant.millis();
            }
        });
    }

    private Supervision supervision() {
        return simulation.metadata().supervision();
    }

    boolean leased() {
        return clock.now() < leasedUntil;
    }

    /** A fault fences the broker without waiting for its lease, which the metadata leader never does. */
    void breakLease() {
        brokenLeaseIndex = simulation.metadata().image().index();
    }

    /** Whether the lease says nothing about a leadership, because that is older than such a fault. */
    boolean isLeaseBrokenFor(long leaderEpoch) {
        return leaderEpoch <= brokenLeaseIndex;
    }

    SimHardware hardware() {
        return hardware;
    }

    /** Whether images come in. */
    boolean hears() {
        return term >= 0 && !hearingCut && simulation.metadata().isTerm(term);
    }

    void cut(boolean sending, boolean hearing) {
        sendingCut = sending;
        hearingCut = hearing;
        if (!hearing && hears()) {
            broker.offerImage(simulation.metadata().image());
        }
    }

    boolean sendingCut() {
        return sendingCut;
    }

    boolean hearingCut() {
        return hearingCut;
    }
}

package io.thalweg.broker.rpc.peer;

import io.grpc.Status;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.runtime.link.PeerListener;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dials the leaders that are wanted: at most one stream or attempt for each and lane. Only for the streams' own thread.
 */
final class LeaderDials {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderDials.class);

    private final PeerSettings settings;
    private final ScheduledExecutorService thread;
    private final LongSupplier nanoClock;
    private final Supplier<@Nullable PeerTopology> topology;
    private final Dialer dialer;
    private final PeerListener listener;
    private final Map<Target, Dial> dials = new HashMap<>();

    /** Opens a channel, says hello. */
    @FunctionalInterface
    interface Dialer {
        DialedStream dial(Target target, Endpoint endpoint, PeerTopology topology);
    }

    /** Whom to dial, and for which lane. */
    record Target(BrokerId leader, Lane lane) {}

    private static final class Dial {
        private final DialBackoff backoff;
        private boolean wanted;
        private boolean waiting;
        private boolean announcing;
        private @Nullable DialedStream stream;

        /** The kinds of failure that were logged since the last successful attempt. */
        private final Set<Status.Code> logged = EnumSet.noneOf(Status.Code.class);

        Dial(DialBackoff backoff) {
            this.backoff = backoff;
        }
    }

    LeaderDials(
            PeerSettings settings,
            ScheduledExecutorService thread,
            LongSupplier nanoClock,
            Supplier<@Nullable PeerTopology> topology,
            Dialer dialer,
            PeerListener listener) {
        this.settings = settings;
        this.thread = thread;
        this.nanoClock = nanoClock;
        this.topology = topology;
        this.dialer = dialer;
        this.listener = listener;
    }

    /** A stream to this leader is wanted; if it is there, that is said once for all wishes of the moment. */
    void want(Target target) {
        Dial dial = dials.computeIfAbsent(target, this::newDial);
        DialedStream stream = dial.stream;
        if (stream != null && stream.id() != null) {
            if (!dial.announcing) {
                dial.announcing = true;
                thread.execute(() -> announce(target, dial));
            }
        } else {
            dial.wanted = true;
            attempt(target, dial);
        }
    }

    /** A stream to this broker will be wanted in a hurry when it becomes leader, so it is dialled before. */
    void keep(Target target) {
        Dial dial = dials.computeIfAbsent(target, this::newDial);
        if (dial.stream == null && !dial.wanted) {
            dial.wanted = true;
            attempt(target, dial);
        }
    }

    private Dial newDial(Target target) {
        return new Dial(new DialBackoff(settings.firstRetry(), settings.lastRetry()));
    }

    /** Addresses or sessions have changed. */
    void retryWanted() {
        dials.forEach(this::attempt);
    }

    void welcomed(DialedStream stream) {
        Dial dial = dials.get(targetOf(stream));
        PeerStream id = stream.id();
        if (dial != null && dial.stream == stream && id != null) {
            dial.wanted = false;
            dial.logged.clear();
            listener.leaderConnected(id);
        }
    }

    void ended(DialedStream stream, Status status) {
        Target target = targetOf(stream);
        Dial dial = dials.get(target);
        if (dial == null || dial.stream != stream) {
            return;
        }
        dial.stream = null;
        backOff(target, dial);
        PeerStream id = stream.id();
        if (id != null) {
            listener.disconnected(id);
        } else {
            logFailure(target, dial, status);
        }
    }

    private static void logFailure(Target target, Dial dial, Status status) {
        if (dial.logged.add(status.getCode())) {
            LOG.info(
                    "Cannot open a replication stream to broker {} for {}; retrying: {}{}",
                    target.leader(),
                    target.lane(),
                    status.asException().getMessage(),
                    status.getCause() == null ? "" : " (" + status.getCause().getMessage() + ")");
        }
    }

    private void backOff(Target target, Dial dial) {
        dial.waiting = true;
        long wait = dial.backoff.ended(nanoClock.getAsLong());
        thread.schedule(
                () -> {
                    dial.waiting = false;
                    attempt(target, dial);
                },
                wait,
                TimeUnit.NANOSECONDS);
    }

    /** Every stream and attempt there is. */
    List<DialedStream> streams() {
        return dials.values().stream()
                .map(dial -> dial.stream)
                .filter(stream -> stream != null)
                .toList();
    }

    private void announce(Target target, Dial dial) {
        dial.announcing = false;
        DialedStream stream = dial.stream;
        PeerStream id = stream == null ? null : stream.id();
        if (id != null) {
            listener.leaderConnected(id);
        } else {
            // The stream ended after the request. A replica that never had the stream does not ask again.
            want(target);
        }
    }

    private static Target targetOf(DialedStream stream) {
        return new Target(stream.leader(), stream.lane());
    }

    private void attempt(Target target, Dial dial) {
        PeerTopology known = topology.get();
        Endpoint endpoint = known == null ? null : known.endpoint(target.leader());
        if (!dial.wanted || dial.waiting || dial.stream != null || known == null || endpoint == null) {
            return;
        }
        dial.backoff.started(nanoClock.getAsLong());
        try {
            dial.stream = dialer.dial(target, endpoint, known);
        } catch (RuntimeException e) {
            logFailure(target, dial, Status.INTERNAL.withDescription(e.toString()));
            backOff(target, dial);
        }
    }
}

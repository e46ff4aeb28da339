package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.ListenerHealth.State;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of a listener, why it ends, and by when. Thread-safe. */
final class ListenerStatus {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerStatus.class);
    /** For the last commit and for leaving the group. */
    private static final long LEAVE_NANOS = 10_000_000_000L;

    private final ClientCore core;
    private final String group;
    private final boolean shareGroup;
    private final List<String> topics;
    private final long drainNanos;
    private final long joinByNanos;
    private final Dispatcher queue;
    private final BooleanSupplier surelyMember;
    private final Map<Object, SendProblem> sendProblems = new ConcurrentHashMap<>();
    private Phase phase;
    private @Nullable ThalwegException failure;
    private volatile @Nullable ThalwegException pollProblem;
    private volatile @Nullable ThalwegException commitProblem;
    private boolean joined;
    private boolean stopping;
    private boolean ended;
    private long drainByNanos;
    private long endByNanos;

    record Phase(State state, Instant since, @Nullable ThalwegException problem) {}

    private record SendProblem(ThalwegException cause, BooleanSupplier abandoned) {}

    ListenerStatus(ClientCore core, ListenerSettings<?, ?> settings, Dispatcher queue, BooleanSupplier surelyMember) {
        this.core = core;
        this.group = settings.group();
        this.shareGroup = settings.queue() != null;
        this.topics = settings.topics().stream().sorted().toList();
        this.drainNanos = Clocks.nanosOf(settings.drain());
        this.joinByNanos =
                core.clocks().nowNanos() + Clocks.nanosOf(settings.membership().sessionTimeout());
        this.queue = queue;
        this.surelyMember = surelyMember;
        this.phase =
                new Phase(State.STARTING, Instant.ofEpochMilli(core.clocks().nowMillis()), null);
        this.endByNanos = core.clocks().nowNanos() + Long.MAX_VALUE / 2;
        this.drainByNanos = endByNanos;
    }

    /** Begins the end, with the whole drain time unless the client's close timeout is shorter. */
    void stop() {
        Duration whole = Duration.ofNanos(drainNanos + LEAVE_NANOS);
        Duration allowed = core.settings().closeTimeoutOr(whole);
        if (allowed.compareTo(whole) < 0) {
            stop(allowed);
        } else {
            stop(drainNanos, whole.toNanos());
        }
    }

    /** Begins the end, or brings it forward. */
    void stop(Duration within) {
        long nanos = Clocks.nanosOf(within);
        stop(Math.min(drainNanos, nanos / 4 * 3), nanos);
    }

    /** The queue stops under the lock: whoever sees {@code STOPPING} knows that no more records start. */
    private synchronized void stop(long forDrain, long forAll) {
        long now = core.clocks().nowNanos();
        drainByNanos = now + Math.min(forDrain, drainByNanos - now);
        endByNanos = now + Math.min(forAll, endByNanos - now);
        stopping = true;
        queue.stop();
    }

    /** The first failure is the reason. */
    void fail(ThalwegException cause) {
        synchronized (this) {
            if (failure == null && !ended) {
                failure = cause;
            }
        }
        stop();
    }

    synchronized boolean isStopping() {
        return stopping;
    }

    synchronized boolean isDrainOver() {
        return core.clocks().nowNanos() - drainByNanos >= 0;
    }

    synchronized Duration timeToEnd() {
        return Duration.ofNanos(Math.max(0, endByNanos - core.clocks().nowNanos()));
    }

    /** Returns why it has ended; null after a close. */
    synchronized @Nullable ThalwegException end() {
        ended = true;
        return refresh().problem();
    }

    void polled(@Nullable ThalwegException problem) {
        if (problem != null && pollProblem == null) {
            String awaited = Failures.isCredentialFailure(problem) ? "a valid credential" : "the cluster";
            LOG.warn("the listener of group {} waits for {}: {}", group, awaited, problem.getMessage());
        }
        pollProblem = problem;
    }

    void committed(@Nullable ThalwegException problem) {
        if (problem != null && commitProblem == null) {
            String request = shareGroup ? "an acknowledgement" : "a commit";
            LOG.warn("{} of group {} failed; its records may be redelivered: {}", request, group, problem.getMessage());
        }
        commitProblem = problem;
    }

    /** A problem stays until the same record's output is acknowledged, however many other records succeed. */
    void notSent(Object task, ThalwegException problem, BooleanSupplier abandoned) {
        if (sendProblems.isEmpty()) {
            if (problem.reason() == ErrorReason.REGISTRY_UNAVAILABLE) {
                LOG.warn("waiting for the schema registry: {}", problem.getMessage());
            } else {
                LOG.warn("output was not acknowledged, and will be resent: {}", problem.getMessage());
            }
        }
        sendProblems.put(task, new SendProblem(problem, abandoned));
    }

    void sent(Object task) {
        sendProblems.remove(task);
    }

    /** Works out the state, and notes the time if it is a new one. */
    synchronized Phase refresh() {
        boolean member = surelyMember.getAsBoolean();
        joined |= member;
        ThalwegException problem = stopping ? failure : obstacle(member);
        State state = stateWith(problem != null);
        if (problem == null && !stopping && !ended) {
            problem = missingTopics();
            state = problem == null || state == State.PAUSED ? state : State.WAITING_FOR_TOPIC;
        }
        Instant since = state == phase.state()
                ? phase.since()
                : Instant.ofEpochMilli(core.clocks().nowMillis());
        phase = new Phase(state, since, problem);
        return phase;
    }

    private State stateWith(boolean problem) {
        if (ended) {
            return problem ? State.FAILED : State.STOPPED;
        } else if (stopping) {
            return State.STOPPING;
        } else if (problem) {
            return State.DISCONNECTED;
        } else if (!joined) {
            return State.STARTING;
        }
        return queue.isPaused() ? State.PAUSED : State.RUNNING;
    }

    private @Nullable ThalwegException obstacle(boolean member) {
        ThalwegException rejected = pollProblem;
        if (rejected != null) {
            return rejected;
        }
        if (!member && (joined || core.clocks().nowNanos() - joinByNanos >= 0)) {
            return ThalwegException.of(
                    ErrorReason.UNREACHABLE,
                    "the coordinator of group " + group + " has not confirmed the "
                            + (shareGroup ? "settings" : "membership") + "; no record starts until it does");
        }
        ThalwegException commit = commitProblem;
        return commit != null ? commit : sendProblem();
    }

    private @Nullable ThalwegException sendProblem() {
        Iterator<SendProblem> problems = sendProblems.values().iterator();
        while (problems.hasNext()) {
            SendProblem each = problems.next();
            if (!each.abandoned().getAsBoolean()) {
                return each.cause();
            }
            problems.remove();
        }
        return null;
    }

    private @Nullable ThalwegException missingTopics() {
        List<String> missing =
                topics.stream().filter(core.watch().view()::isMissing).toList();
        if (missing.isEmpty()) {
            return null;
        }
        String which = missing.size() == 1
                ? "topic " + missing.get(0) + ", which does not exist"
                : "topics " + String.join(", ", missing) + ", which do not exist";
        return ThalwegException.of(
                ErrorReason.TOPIC_NOT_FOUND,
                "group " + group + " waits for " + which,
                Map.of("topic", missing.get(0)),
                null);
    }
}

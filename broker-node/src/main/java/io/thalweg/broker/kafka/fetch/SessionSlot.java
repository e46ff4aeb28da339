package io.thalweg.broker.kafka.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.kafka.fetch.LedPartitions.Refused;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.FetchRequestData;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * The fetch session of one connection, with its id and epoch. A connection has one user and one fetch at a time, so
 * nobody else can use or close the session. A client that reconnects starts again with a full fetch.
 *
 * <p>The session ends when the client closes or replaces it, when it is empty, when it outgrows the
 * {@link SessionMemory}, when it is unused for {@link #MAX_IDLE_NANOS}, and with the connection. Thread-safe.
 */
final class SessionSlot {
    static final int NO_SESSION = 0;
    static final long MAX_IDLE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int NEW_SESSION_EPOCH = 0;

    /**
     * What the connections of a port share.
     *
     * @param ids gives positive session ids
     * @param later runs a task a few seconds later
     */
    record Shared(
            Supplier<FetchSession> sessions,
            SessionMemory memory,
            IntSupplier ids,
            LongSupplier nanos,
            Executor later) {}

    /**
     * The use of a session by one request, until {@link #end}.
     *
     * @param id {@link #NO_SESSION} if the session ends with the response
     * @param incremental whether the response omits unchanged partitions
     */
    record Use(FetchSession session, int id, boolean incremental) {}

    private final Shared shared;

    @GuardedBy("this")
    private @Nullable FetchSession session;

    @GuardedBy("this")
    private int id;

    @GuardedBy("this")
    private int nextEpoch;

    @GuardedBy("this")
    private boolean usesTopicIds;

    @GuardedBy("this")
    private long heldBytes;

    @GuardedBy("this")
    private long usedNanos;

    @GuardedBy("this")
    private boolean inUse;

    @GuardedBy("this")
    private boolean expiryScheduled;

    @GuardedBy("this")
    private boolean closed;

    SessionSlot(Shared shared) {
        this.shared = shared;
    }

    /**
     * Applies a request to its session.
     *
     * @throws Refused with the error of the whole response, after which clients send a full fetch
     */
    synchronized Use begin(FetchRequestData request, boolean topicIds) throws Refused {
        Use use = request.sessionId() != NO_SESSION && request.sessionEpoch() > NEW_SESSION_EPOCH
                ? incremental(request, topicIds)
                : full(request, topicIds);
        inUse = true;
        return use;
    }

    @GuardedBy("this")
    private Use full(FetchRequestData request, boolean topicIds) {
        boolean wantsSession = request.sessionEpoch() == NEW_SESSION_EPOCH;
        if (wantsSession || request.sessionId() == id) {
            drop();
        }
        FetchSession created = shared.sessions().get();
        created.add(request);
        if (!wantsSession || created.size() == 0 || !resize(created.bytes())) {
            return new Use(created, NO_SESSION, false);
        }
        session = created;
        id = shared.ids().getAsInt();
        nextEpoch = 1;
        usesTopicIds = topicIds;
        return new Use(created, id, false);
    }

    @GuardedBy("this")
    private Use incremental(FetchRequestData request, boolean topicIds) throws Refused {
        FetchSession current = session;
        if (current == null || request.sessionId() != id) {
            throw new Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (request.sessionEpoch() != nextEpoch) {
            throw new Refused(Errors.INVALID_FETCH_SESSION_EPOCH);
        }
        if (topicIds != usesTopicIds) {
            throw new Refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        }
        current.add(request);
        current.forget(request);
        if (current.size() == 0) {
            drop();
            return new Use(current, NO_SESSION, true);
        }
        if (!resize(current.bytes())) {
            drop();
            throw new Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        return new Use(current, id, true);
    }

    /** @param succeeded false if the client gets no regular response, and so misses what the session has recorded */
    synchronized void end(Use use, boolean succeeded) {
        inUse = false;
        if (use.id() == NO_SESSION) {
            use.session().close();
        } else {
            usedNanos = shared.nanos().getAsLong();
        }
        if (closed || !succeeded) {
            drop();
        }
        scheduleExpiry();
    }

    @GuardedBy("this")
    private void scheduleExpiry() {
        if (session != null && !expiryScheduled) {
            expiryScheduled = true;
            shared.later().execute(this::expire);
        }
    }

    private synchronized void expire() {
        expiryScheduled = false;
        if (!inUse && shared.nanos().getAsLong() - usedNanos >= MAX_IDLE_NANOS) {
            drop();
        }
        scheduleExpiry();
    }

    /** The connection has ended. A session that is in use ends with its request. */
    synchronized void close() {
        closed = true;
        if (!inUse) {
            drop();
        }
    }

    @GuardedBy("this")
    private void drop() {
        if (session != null) {
            session.close();
            session = null;
            resize(0);
        }
    }

    @GuardedBy("this")
    private boolean resize(long bytes) {
        boolean fits = bytes == heldBytes || shared.memory().resize(heldBytes, bytes);
        if (fits) {
            heldBytes = bytes;
        }
        return fits;
    }
}

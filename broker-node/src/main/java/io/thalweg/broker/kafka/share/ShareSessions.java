package io.thalweg.broker.kafka.share;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.kafka.fetch.SessionMemory;
import io.thalweg.broker.runtime.share.ShareAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * The share sessions of a broker. A session ends with the connection that opened it. Until then, the same user may
 * continue it on any connection: franz-go fetches on one connection and acknowledges on another. A connection and a
 * member each have at most one session, so opening a session ends their earlier ones. Thread-safe.
 */
final class ShareSessions {

    /** About 8,700 partitions. Each fetch examines all partitions of its session. */
    private static final long MAX_SESSION_BYTES = 1 << 20;

    /** The session that one connection has opened. Guarded by the {@link ShareSessions}. */
    static final class Slot {
        private @Nullable ShareSession session;
        private String user = "";
        private long bytes;
        private boolean closed;
    }

    private final ShareAccess access;
    private final SessionMemory memory;

    @GuardedBy("this")
    private final Map<ShareSession.Member, Slot> slots = new HashMap<>();

    ShareSessions(ShareAccess access, SessionMemory memory) {
        this.access = access;
        this.memory = memory;
    }

    /** Opens an empty session; {@link #update} must follow. */
    synchronized ShareSession open(Slot slot, ShareSession.Member member, String user) {
        if (slot.closed) {
            throw Errors.SHARE_SESSION_NOT_FOUND.exception();
        }
        end(slot, false);
        Slot earlier = slots.get(member);
        if (earlier != null) {
            // The member has reconnected before this broker noticed the loss of its connection.
            end(earlier, false);
        }
        var session = new ShareSession(member);
        slot.session = session;
        slot.user = user;
        slots.put(member, slot);
        return session;
    }

    /**
     * Finds the session of a request that does not open one.
     *
     * @throws ApiException if the user has none, or the request is out of sequence
     */
    synchronized ShareSession resume(ShareSession.Member member, String user, int epoch) {
        Slot slot = slots.get(member);
        ShareSession session = slot != null && slot.user.equals(user) ? slot.session : null;
        if (session == null) {
            throw Errors.SHARE_SESSION_NOT_FOUND.exception(
                    "The member has no share session of this user. Open one with a ShareFetch of epoch 0.");
        }
        if (epoch != ShareSession.FINAL_EPOCH && !session.advance(epoch)) {
            throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
        }
        return session;
    }

    /** Changes the partitions of a session. Returns false if it has ended, or ends now for lack of room. */
    synchronized boolean update(
            ShareSession session,
            List<NamedPartition> added,
            List<NamedPartition> forgotten,
            Predicate<NamedPartition> exists) {
        Slot slot = slotOf(session);
        if (slot == null) {
            return false;
        }
        session.update(added, forgotten, exists);
        long bytes = session.bytes();
        if (bytes > MAX_SESSION_BYTES || !memory.resize(slot.bytes, bytes)) {
            end(slot, false);
            return false;
        }
        slot.bytes = bytes;
        return true;
    }

    /** Ends the session at its consumer's request. The future completes when its records are available again. */
    synchronized CompletableFuture<Void> close(ShareSession session) {
        Slot slot = slotOf(session);
        return slot == null ? CompletableFuture.allOf() : end(slot, true);
    }

    /** Returns null if the session has ended, even if its member has opened another. */
    @GuardedBy("this")
    private @Nullable Slot slotOf(ShareSession session) {
        Slot slot = slots.get(session.member());
        return slot != null && session.equals(slot.session) ? slot : null;
    }

    synchronized void onConnectionClosed(Slot slot) {
        slot.closed = true;
        end(slot, false);
    }

    /** Never fails: a lock that cannot be released expires. */
    @GuardedBy("this")
    private CompletableFuture<Void> end(Slot slot, boolean orderly) {
        ShareSession session = slot.session;
        if (session == null) {
            return CompletableFuture.allOf();
        }
        slots.remove(session.member());
        memory.resize(slot.bytes, 0);
        slot.session = null;
        slot.bytes = 0;
        return CompletableFuture.allOf(session.end().stream()
                .map(partition -> access.releaseMember(
                                session.key(partition), session.member().id(), orderly)
                        .handle((released, problem) -> partition))
                .toArray(CompletableFuture<?>[]::new));
    }
}

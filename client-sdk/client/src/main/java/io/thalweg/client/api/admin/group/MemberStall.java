package io.thalweg.client.api.admin.group;

import java.time.Duration;

/**
 * The state of a group member that is alive, but whose application makes no progress. It keeps its partitions.
 *
 * @param cause what the member is failing to do
 * @param duration how long the stall has lasted
 * @param detail text from the member, such as a thread or a record; empty if there is none, if the member has no
 *     partitions, or if the caller may not describe all of its topics
 */
public record MemberStall(Cause cause, Duration duration, String detail) {
    /** The cause of a stall. */
    public enum Cause {
        /** A cause that this client does not know. */
        UNKNOWN,
        /** The application has not polled. */
        NOT_POLLING,
        /** A handler has not returned. */
        HANDLER_RUNNING,
        /** The member has not released revoked partitions, so other members wait for them. */
        REVOCATION_PENDING
    }
}

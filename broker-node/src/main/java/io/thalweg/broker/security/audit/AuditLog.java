package io.thalweg.broker.security.audit;

/** Takes what belongs into the audit log. May be called from any thread, event loops too: it never blocks or throws. */
@FunctionalInterface
public interface AuditLog {
    /** Notes the event with the time of now. */
    void record(AuditEvent event);

    /**
     * Notes a change that applications may also make many times a second, such as an offset commit without a group
     * member. The log may aggregate such events, so that they displace no others.
     */
    default void recordFrequent(AuditEvent event) {
        record(event);
    }
}

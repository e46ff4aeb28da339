package io.thalweg.broker.group.classic;

/**
 * Who a request says that it comes from. Any text may be in it.
 *
 * @param memberId empty before the coordinator gave one
 * @param instanceId empty unless it is a static member
 * @param connection the number of the request's connection
 */
public record ClassicIdentity(String memberId, String instanceId, long connection) {
    /** For a request whose connection does not matter. */
    public ClassicIdentity(String memberId, String instanceId) {
        this(memberId, instanceId, 0);
    }
}

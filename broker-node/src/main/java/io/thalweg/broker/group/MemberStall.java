package io.thalweg.broker.group;

/**
 * A member is alive, but its application makes no progress. The coordinator only reports a stall, and never stores it.
 *
 * @param millis the duration so far
 * @param detail text for operators, possibly from the client; shortened and sanitized here
 */
public record MemberStall(Cause cause, long millis, String detail) {
    private static final int MAX_DETAIL_BYTES = 249;

    /** The causes of group.proto. */
    public enum Cause {
        UNSPECIFIED("has made no progress"),
        NOT_POLLING("has not polled"),
        HANDLER_RUNNING("has been running a handler"),
        REVOCATION_PENDING("has not released revoked partitions");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    public MemberStall {
        millis = Math.max(0, millis);
        detail = GroupText.shortened(detail, MAX_DETAIL_BYTES);
    }

    String summary() {
        return cause.text + " for " + millis / 1_000 + " s" + (detail.isEmpty() ? "" : " (" + detail + ")");
    }
}

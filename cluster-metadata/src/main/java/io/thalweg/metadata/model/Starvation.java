package io.thalweg.metadata.model;

/** Constants for a starved broker: one whose threads wait for a CPU, so that it responds late without a fault. */
public final class Starvation {

    /** Replaces the default session timeout. */
    public static final long SESSION_MILLIS = 10_000;

    /** Is added to the timeouts that replace a metadata leader, or search for another. */
    public static final long SLACK_MILLIS = 3_000;

    /** Follows the name of the broker, in its log and in health checks. */
    public static final String WARNING = "is short of CPU time, and responds slowly; raise its CPU limit or request,"
            + " move other work off its host, or add brokers";

    private Starvation() {}
}

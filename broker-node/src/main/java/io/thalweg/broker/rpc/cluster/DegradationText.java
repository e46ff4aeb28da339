package io.thalweg.broker.rpc.cluster;

import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Degradation;

/** Describes a demotion for operators, in the same words wherever it is shown. */
public final class DegradationText {
    private DegradationText() {}

    /** Returns the cause, the measurement and the remedy. */
    public static String of(Broker broker) {
        Degradation mark = broker.degradation();
        String detail = mark.detail().isEmpty() ? "" : " (" + mark.detail() + ")";
        String returns = ". It returns automatically after a probation without the fault";
        return switch (mark.cause()) {
            case NONE -> "";
            case OPERATOR ->
                "demoted by an operator" + detail + "; to restore it, run `thalweg broker demote " + broker.id()
                        + " --undo`";
            case STALLED_DISK -> "stalled disk" + detail + "; check its volume and the kernel log" + returns;
            case SLOW_DISK -> "slow disk" + detail + "; check the load and the I/O limits of its volume" + returns;
            case UNRESPONSIVE ->
                "unresponsive" + detail + "; check its host for CPU limits, pauses and network loss" + returns;
            case SLOW_NETWORK -> "slow network" + detail + "; check its links for packet loss" + returns;
        };
    }
}

package io.thalweg.broker.runtime.group.memory;

import java.util.Locale;

/** The kinds of coordinator state. Each has its own budget, so that a flood of one kind blocks no other. */
public enum StateKind {
    GROUPS(3, 400, "Reuse group names, delete unused groups with `thalweg group delete --prefix`"),
    MEMBERS(8, 0, "Close unused consumers"),
    QUEUES(8, 600, "Reuse queue names, delete unused queues with `thalweg queue delete --prefix`"),
    TRANSACTIONAL_IDS(8, 0, "Reuse transactional ids");

    final int heapDivisor;
    /** The typical cost of a group's position in one partition. */
    public final int positionBytes;

    final String remedy;

    StateKind(int heapDivisor, int positionBytes, String remedy) {
        this.heapDivisor = heapDivisor;
        this.positionBytes = positionBytes;
        this.remedy = remedy;
    }

    /** The name in metrics and messages. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}

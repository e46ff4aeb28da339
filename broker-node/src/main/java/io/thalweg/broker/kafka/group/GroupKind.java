package io.thalweg.broker.kafka.group;

import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.GroupAssignor;
import io.thalweg.broker.group.GroupDescription;

/**
 * A group in Kafka's words. One whose coordinator assigns the partitions, to our own clients or to those of KIP-848, is
 * of the type {@code consumer}. One without members is {@code classic}, the type that every tool can describe.
 */
record GroupKind(String type, String protocolType, String state) {
    static final String CONSUMER = "consumer";
    static final String PREPARING_REBALANCE = "PreparingRebalance";
    static final String STABLE = "Stable";

    private static final String CLASSIC = "classic";
    private static final String EMPTY = "Empty";

    static GroupKind of(GroupDescription group) {
        ClassicDescription classic = group.classic();
        if (classic != null) {
            return new GroupKind(CLASSIC, classic.protocolType(), state(classic.state()));
        }
        return switch (group.state()) {
            case EMPTY -> new GroupKind(CLASSIC, CONSUMER, EMPTY);
            case STABLE -> new GroupKind(CONSUMER, CONSUMER, STABLE);
            case ASSIGNING -> new GroupKind(CONSUMER, CONSUMER, "Reconciling");
        };
    }

    static String name(GroupAssignor assignor) {
        return switch (assignor) {
            case UNIFORM_STICKY -> "uniform";
            case RANGE -> "range";
        };
    }

    private static String state(ClassicState state) {
        return switch (state) {
            case EMPTY -> EMPTY;
            case PREPARING_REBALANCE -> PREPARING_REBALANCE;
            case COMPLETING_REBALANCE -> "CompletingRebalance";
            case STABLE -> STABLE;
        };
    }
}

package io.thalweg.broker.kafka.group;

import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupAssignor;
import io.thalweg.broker.group.GroupDescription;

/**
 * A group in Kafka's words. One whose coordinator assigns the partitions, to our own clients or to those of KIP-848, is
 * of the type {@code consumer}. An empty group keeps that type if it had members of KIP-848, and is otherwise {@code
 * classic}. If it only ever had commits from Kafka clients, it has no protocol type: Kafka calls it a simple group.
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
            case EMPTY -> empty(group);
            case STABLE -> new GroupKind(CONSUMER, CONSUMER, STABLE);
            case ASSIGNING -> new GroupKind(CONSUMER, CONSUMER, "Reconciling");
        };
    }

    private static GroupKind empty(GroupDescription group) {
        if (group.consumerType()) {
            return new GroupKind(CONSUMER, CONSUMER, EMPTY);
        }
        boolean simple = group.offsets().values().stream().allMatch(CommittedOffset::fromKafka);
        return new GroupKind(CLASSIC, simple ? "" : CONSUMER, EMPTY);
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

package io.thalweg.metadata.model;

/** Whether a broker may get leaders and replicas. */
public enum Drain {
    /** It may. */
    NONE,
    /** It hands off its leaderships, and gets only those new replicas that no other broker can take. */
    OPERATOR,
    /** As {@link #OPERATOR}, because its process stops. One active broker at a time. */
    STOPPING,
    /** As {@link #OPERATOR}, but it gets no new replicas at all. From {@link FeatureLevel#FULL_PLACEMENT}. */
    DECOMMISSION
}

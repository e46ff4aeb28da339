package io.thalweg.broker.group;

import io.thalweg.metadata.model.PartitionId;
import java.util.List;

/**
 * The members of a classic group as tools show them.
 *
 * @param protocol the one that the last generation chose, or empty
 */
public record ClassicDescription(
        ClassicState state,
        int generation,
        String protocolType,
        String protocol,
        List<Member> members,
        SplitHolds.Summary holds) {

    /** The protocol of Kafka Streams, whose members fail if their assignments lack a partition of their tasks. */
    public static final String STREAMS = "stream";

    /**
     * One member. {@code metadata} and {@code assignment} are empty unless the group is stable.
     *
     * @param instanceId empty unless it is a static member
     * @param owned what its last assignment names, if the group is one of consumers
     */
    public record Member(
            MemberId id,
            String instanceId,
            String clientId,
            String host,
            OpaqueBytes metadata,
            OpaqueBytes assignment,
            List<PartitionId> owned) {}
}

package io.thalweg.client.api.admin;

import java.util.List;

/**
 * The metadata quorum: the brokers that replicate the cluster metadata with Raft.
 *
 * @param index the Raft index of the last change to the voters, or -1 for the initial voters
 * @param commitIndex the Raft commit index
 * @param voters the voters, sorted by broker id
 */
public record QuorumDescription(long index, long commitIndex, List<VoterDescription> voters) {
    public QuorumDescription {
        voters = List.copyOf(voters);
    }
}

package io.thalweg.client.api.admin;

import io.thalweg.client.api.BrokerAddress;

/**
 * One voter of the metadata quorum, as the metadata leader sees it.
 *
 * @param broker the broker id
 * @param peerId the Raft peer id, which consists of the broker id and the id of its Raft directory
 * @param raft the address of the voter's Raft server
 * @param leader whether the voter is the metadata leader
 * @param live whether the leader has heard from the voter in the last few seconds
 * @param commitIndex the last commit index that the voter reported, or -1 if it has never responded
 * @param silentMillis the time since the voter last responded; 0 for the leader, and -1 if it has never responded
 */
public record VoterDescription(
        int broker,
        String peerId,
        BrokerAddress raft,
        boolean leader,
        boolean live,
        long commitIndex,
        long silentMillis) {}

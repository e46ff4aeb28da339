package io.thalweg.metadata.model;

/**
 * The state of a broker's own Raft server.
 *
 * @param starting whether the broker has yet to determine if it is a voter
 * @param peerId the peer id of the running Raft server; empty if there is none
 * @param inContact whether the server is the Raft leader, or has recently received a message from the leader
 */
public record LocalVote(boolean starting, String peerId, boolean inContact) {}

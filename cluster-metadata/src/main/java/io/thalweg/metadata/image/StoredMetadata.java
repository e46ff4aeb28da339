package io.thalweg.metadata.image;

import io.thalweg.metadata.model.VoterPeer;
import java.util.List;

/**
 * What a stopped voter's Raft directory contains.
 *
 * @param voters the newest voter list, committed or not
 * @param complete false if the image lacks entries of the log, because they are damaged or were rejected
 */
public record StoredMetadata(ClusterImage image, List<VoterPeer> voters, boolean complete) {}

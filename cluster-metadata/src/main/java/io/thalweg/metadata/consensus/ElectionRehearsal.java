package io.thalweg.metadata.consensus;

import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.quorum.PortProbe;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the first death of a leader as short as every later one. A voter that has never stood for election has no
 * connection to the others and has loaded little of what it needs then. So it asks once, while all is well, whether the
 * others would vote for it: a pre-vote, which they refuse as long as they have a leader, and which changes nothing.
 */
record ElectionRehearsal(RaftServer server, RaftServer.Division division, VoterPlaces places, PortProbe probe) {

    private static final Logger LOG = LoggerFactory.getLogger(ElectionRehearsal.class);

    /** Blocks for some seconds for each voter that does not answer. */
    void run(List<String> others) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null) {
            return;
        }
        for (String other : others) {
            places.of(other).forEach(place -> probe.probe(new Endpoint(place.host(), place.raftPort())));
            try {
                ((VoterRpc) server.getServerRpc()).services().requestVote(question(RaftPeerId.valueOf(other), last));
            } catch (IOException | RuntimeException e) {
                LOG.debug("Voter {} is not reachable yet", other, e);
            }
        }
    }

    private RequestVoteRequestProto question(RaftPeerId other, TermIndex last) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(division.getId().toByteString())
                        .setReplyId(other.toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(division.getGroup().getGroupId().toByteString())))
                .setCandidateTerm(division.getInfo().getCurrentTerm())
                .setCandidateLastEntry(last.toProto())
                .setPreVote(true)
                .build();
    }
}

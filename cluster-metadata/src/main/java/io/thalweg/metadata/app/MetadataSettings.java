package io.thalweg.metadata.app;

import io.thalweg.metadata.consensus.ConsensusSettings;
import io.thalweg.metadata.consensus.RaftTls;
import io.thalweg.metadata.controller.Supervision;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Voter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Settings of one broker's part in the metadata quorum.
 *
 * @param clusterId id of the cluster
 * @param self id of this broker
 * @param own where others reach this broker should it vote; null if it can't, for want of a fixed port
 * @param storage this broker's data folder
 * @param voters the first voters, in any order; who votes later is in the Raft data, and where is asked of the brokers
 * @param directory folder of the Raft data, for Raft alone; a small file beside it remembers that it was formatted
 * @param raftBind address that the Raft server binds; null if this broker has no fixed port, so that it cannot vote
 * @param timing how fast things happen
 */
public record MetadataSettings(
        UUID clusterId,
        int self,
        @Nullable Voter own,
        Storage storage,
        List<Voter> voters,
        Path directory,
        @Nullable Endpoint raftBind,
        Timing timing) {

    /** Copies the voters. */
    public MetadataSettings {
        voters = List.copyOf(voters);
    }

    /**
     * A data folder.
     *
     * @param id its own
     * @param served whether a broker was registered with it before this process began, so that the cluster had formed
     * @param upgrading whether this broker, as the metadata leader, raises the level of an old cluster
     */
    public record Storage(UUID id, boolean served, boolean upgrading) {}

    /**
     * @param session a broker not heard for this long is fenced; at least four heartbeats
     * @param heartbeat how often a broker makes itself heard
     * @param electionMin a voter without a leader waits at least this long before it stands; at most, half as long
     *     again
     * @param proposal a proposal's outcome is unknown after this long
     * @param fixedSession whether the operator chose the session timeout
     * @param probation how long a demoted broker must be healthy; zero turns automatic demotion off
     * @param voterReplacement how long a voter may be down before another broker replaces it; null for never
     */
    public record Timing(
            Duration session,
            Duration heartbeat,
            Duration electionMin,
            Duration proposal,
            boolean fixedSession,
            Duration probation,
            @Nullable Duration voterReplacement) {

        /** Session 2 s, heartbeat 200 ms, election 600 to 900 ms, proposal 5 s, probation 30 s. */
        public static final Timing DEFAULT = new Timing(
                Duration.ofSeconds(2),
                Duration.ofMillis(200),
                Duration.ofMillis(600),
                Duration.ofSeconds(5),
                false,
                Duration.ofSeconds(30),
                null);

        /** A fixed session timeout, and no automatic demotion. */
        public Timing(Duration session, Duration heartbeat, Duration electionMin, Duration proposal) {
            this(session, heartbeat, electionMin, proposal, true, Duration.ZERO, null);
        }

        /** Throws {@code IllegalArgumentException} for a session shorter than four heartbeats. */
        public Timing {
            if (session.compareTo(heartbeat.multipliedBy(4)) < 0) {
                throw new IllegalArgumentException(
                        "session timeout " + session + " is below four heartbeat intervals of " + heartbeat);
            }
        }

        /** The same with a fixed session timeout. */
        public Timing withSession(Duration timeout) {
            return new Timing(timeout, heartbeat, electionMin, proposal, true, probation, voterReplacement);
        }

        /** The same with another election timeout. */
        public Timing withElection(Duration timeout) {
            return new Timing(session, heartbeat, timeout, proposal, fixedSession, probation, voterReplacement);
        }

        /** The same with another probation. */
        public Timing withProbation(Duration time) {
            return new Timing(session, heartbeat, electionMin, proposal, fixedSession, time, voterReplacement);
        }

        /** The same with another delay before a voter is replaced; null for never. */
        public Timing withVoterReplacement(@Nullable Duration after) {
            return new Timing(session, heartbeat, electionMin, proposal, fixedSession, probation, after);
        }

        /** An operator who has raised the election timeout expects long delays, so the default session follows it. */
        Supervision supervision() {
            long minMillis = fixedSession ? 0 : Math.min(3 * electionMin.toMillis(), Supervision.LONG_SESSION_MILLIS);
            return Supervision.of(
                    Math.max(session.toMillis(), minMillis), fixedSession, heartbeat.toMillis(), probation.toMillis());
        }
    }

    /** This broker if it is one of the first voters, else null. */
    @Nullable
    Voter firstVoter() {
        return voters.stream().filter(voter -> voter.id() == self).findFirst().orElse(null);
    }

    /** The first voters but this broker. */
    List<Voter> otherVoters() {
        return voters.stream().filter(voter -> voter.id() != self).toList();
    }

    ConsensusSettings consensus(@Nullable RaftTls tls) {
        Duration electionMax = timing.electionMin().multipliedBy(3).dividedBy(2);
        return new ConsensusSettings(
                clusterId,
                self,
                voters,
                directory,
                raftBind,
                new ConsensusSettings.Timing(timing.electionMin(), electionMax, timing.proposal()),
                ConsensusSettings.Snapshots.DEFAULT,
                tls);
    }
}

package io.thalweg.broker.config;

import io.thalweg.metadata.model.BrokerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The metadata plane as seen from one broker.
 *
 * @param voters all voters, at least one
 * @param sessionTimeout silence after which a broker is fenced
 * @param explicitSessionTimeout whether the operator has set it
 * @param electionTimeout silence after which a voter stands for election
 * @param movedFrom a former peer address of the voters, which confirms their move; null if there is none
 */
public record QuorumSettings(
        List<VoterSettings> voters,
        Duration sessionTimeout,
        boolean explicitSessionTimeout,
        Duration electionTimeout,
        @Nullable HostPort movedFrom) {

    /** Copies the list. */
    public QuorumSettings {
        voters = List.copyOf(voters);
    }

    /** Returns the entry of that broker if it votes. */
    public Optional<VoterSettings> voter(BrokerId broker) {
        return voters.stream().filter(voter -> voter.broker().equals(broker)).findFirst();
    }
}

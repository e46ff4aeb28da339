package io.thalweg.cli.health;

import io.thalweg.client.api.admin.BrokerDescription;
import io.thalweg.client.api.admin.BrokerState;
import io.thalweg.client.api.admin.ClusterDescription;
import io.thalweg.client.api.admin.QuorumDescription;
import io.thalweg.client.api.admin.VoterDescription;
import java.util.ArrayList;
import java.util.List;

/** What is wrong with the voters of the metadata. */
public final class VoterHealth {
    private VoterHealth() {}

    /** A sentence with its remedy for each problem; empty if every voter is live. */
    public static List<String> problems(QuorumDescription quorum, ClusterDescription cluster) {
        List<String> problems = new ArrayList<>();
        int live = 0;
        for (VoterDescription voter : quorum.voters()) {
            live += voter.live() ? 1 : 0;
            if (!voter.live() && runs(cluster, voter.broker())) {
                problems.add("broker " + voter.broker()
                        + " is running but not voting: its disk hangs, it lost its Raft directory, or the other"
                        + " voters cannot reach it at " + voter.raft()
                        + "; check its log. After losing its directory, a broker rejoins automatically");
            }
        }
        int all = quorum.voters().size();
        if (live < all && live <= all / 2 + 1) {
            problems.add("only " + live + " of " + all
                    + " voters are live: if another one stops, the quorum is lost, and leaders and topics cannot"
                    + " change; restore the other voters before you stop a broker");
        }
        return problems;
    }

    private static boolean runs(ClusterDescription cluster, int id) {
        return cluster.brokers().stream()
                .filter(broker -> broker.id() == id)
                .map(BrokerDescription::state)
                .anyMatch(state -> state == BrokerState.ACTIVE || state == BrokerState.DRAINING);
    }
}

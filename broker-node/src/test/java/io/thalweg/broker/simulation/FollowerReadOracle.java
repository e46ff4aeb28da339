package io.thalweg.broker.simulation;

import io.thalweg.broker.record.LogId;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Checks what consumers could read from followers (S24). A follower that knows of the last recovery serves only records
 * that this recovery kept. Within one match, it keeps its log and its high watermark does not decrease, which a
 * concurrent read relies on.
 */
final class FollowerReadOracle {
    private final Oracle oracle;
    private final Map<SimReplica, Served> served = new HashMap<>();

    private record Served(long match, LogId log, long highWatermark) {}

    FollowerReadOracle(Oracle oracle) {
        this.oracle = oracle;
    }

    void check(SimReplica replica) {
        long match = replica.core.followerServing().match();
        if (match == 0) {
            return;
        }
        long end = replica.core.positions().highWatermark();
        Served now = new Served(match, replica.log(), end);
        Served before = served.put(replica, now);
        Oracle.require(
                before == null
                        || before.match() != match
                        || (before.log().equals(now.log()) && before.highWatermark() <= end),
                "S24",
                () -> replica + " served " + before + ", and then " + now);
        if (end > replica.core.positions().logStart() && !oracle.recoveries().behind(replica)) {
            Long committed = oracle.committed(replica.uid).chainAt(end);
            OptionalLong own = replica.broker.store().chainAt(replica.log(), end);
            Oracle.require(
                    (committed != null && own.equals(OptionalLong.of(committed))) || isCommittedLate(replica, end),
                    "S24",
                    () -> replica + " serves records below " + end + " that are not committed");
        }
    }

    /** A deposed leader can still commit records after a recovery. They are safe if the recovery kept them. */
    private boolean isCommittedLate(SimReplica replica, long end) {
        return oracle.recoveries().wasCommitted(replica, end)
                && oracle.recoveries().wasKept(replica, end);
    }
}

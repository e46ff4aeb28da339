package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupExpiry;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.classic.ListeningClock;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Runs the {@link GroupExpiry} of one term. Its rows belong to the groups. */
final class ExpiryDriver implements Shard {
    private final Term term;
    private final GroupExpiry expiry;
    private final OffsetRetention retention;
    private final LongSupplier recoveryEpoch;
    private final ListeningClock clock;
    private @Nullable String reported;

    ExpiryDriver(Term term, GroupShard groups, OffsetRetention retention, LongSupplier recoveryEpoch) {
        this.term = term;
        this.expiry = new GroupExpiry(groups);
        this.retention = retention;
        this.recoveryEpoch = recoveryEpoch;
        this.clock = new ListeningClock(term.nowMillis());
    }

    boolean holdsRecords(GroupId group) {
        return expiry.holdsRecords(group, retention.holdMillis());
    }

    @Override
    public boolean owns(byte[] key) {
        return false;
    }

    @Override
    public void restore(byte[] key, byte[] value) {}

    @Override
    public void onTick() {
        // A nearly full disk rejects joins and commits, so that time says nothing about a group.
        if (term.isDraining()) {
            return;
        }
        boolean counts = !retention.isStandby();
        String obstacle = retention.obstacle();
        // Only the first partition reports, so that the line is not repeated 64 times.
        if (obstacle != null && !obstacle.equals(reported) && term.partition().index() == 0) {
            term.note("offsets.retention is set, but no group expires " + obstacle);
        }
        reported = obstacle;
        GroupDecision decision = expiry.onTick(
                clock.at(term.nowMillis()),
                counts ? retention.millis() : GroupExpiry.NEVER,
                counts ? retention.holdMillis() : GroupExpiry.NEVER,
                recoveryEpoch.getAsLong());
        if (!decision.rows().isEmpty()) {
            term.submit(new Decision(decision.rows(), () -> decision.notes().forEach(term::note)));
        }
    }
}

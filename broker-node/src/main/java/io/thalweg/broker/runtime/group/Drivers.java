package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.StoredCalls;
import io.thalweg.broker.group.ReadRights;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import io.thalweg.broker.runtime.group.memory.CoordinatorMemory;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.runtime.group.undo.PositionUndo;
import io.thalweg.broker.runtime.group.undo.SaveLimits;
import io.thalweg.broker.runtime.group.undo.SavePolicy;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.broker.share.coordinator.ShareShard;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/** The shards of one term of a coordinator partition, and the links between them. */
final class Drivers implements Iterable<Shard> {
    final GroupDriver groups;
    final TransactionDriver transactions;
    final ShareDriver shares;
    final CutMarks cuts;
    final ExpiryDriver expiry;
    final PositionUndo undo;
    final StoredCalls calls = new StoredCalls();
    private final List<Shard> all;

    Drivers(
            Term term,
            ReadRights rights,
            CoordinatorMemory memory,
            TransactionContext context,
            ShardLimits limits,
            OffsetRetention retention,
            Supplier<SavePolicy> savePolicy,
            FenceLeaders leaders) {
        var consumers = new ClassicShard(rights, term.nowMillis());
        var queues = new ShareShard(limits, consumers.shard()::usesName, term.leaderEpoch(), term.nowMillis());
        consumers.shard().excludeNames(queues::exists);
        var saved =
                new SaveLimits(term, savePolicy, retention.image, memory.pool(StateKind.GROUPS), retention::isStandby);
        undo = new PositionUndo(saved, consumers.shard(), queues);
        transactions = new TransactionDriver(term, context, consumers, memory);
        groups = new GroupDriver(term, consumers, memory, transactions::onMemberRemoved);
        shares = new ShareDriver(term, queues, memory, () -> context.recoveryEpoch(term.partition()));
        var topics = new TransactionalTopics(term, context.storesTopics);
        transactions.shard().storeWithCommits(topics::onCommit);
        cuts = new CutMarks(term, transactions.shard(), consumers.shard(), topics);
        expiry = new ExpiryDriver(term, consumers.shard(), retention, () -> context.recoveryEpoch(term.partition()));
        var holds = new HoldDriver(term, consumers, leaders, groups::answer);
        // The first owner of a row restores it, and the groups claim every kind that they do not know.
        all = List.of(new CallDriver(calls), topics, undo, groups, transactions, shares, cuts, expiry, holds);
    }

    @Override
    public Iterator<Shard> iterator() {
        return all.iterator();
    }
}

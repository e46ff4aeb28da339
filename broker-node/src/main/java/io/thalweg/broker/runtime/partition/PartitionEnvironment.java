package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.log.LogQuarantine;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.producer.ProducerCache;
import io.thalweg.broker.replication.ReplicationSettings;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.broker.runtime.link.PeerDisks;
import io.thalweg.broker.runtime.link.PeerLinks;
import io.thalweg.broker.runtime.link.RuntimeListener;
import io.thalweg.broker.runtime.link.TransactionCoordinators;
import io.thalweg.broker.runtime.remote.RemoteReads;
import io.thalweg.broker.runtime.sending.ColdReaders;
import io.thalweg.broker.runtime.sending.FollowerSenders;
import io.thalweg.broker.runtime.tail.TailCache;
import java.util.List;
import java.util.function.Supplier;

/**
 * What all hosted partitions share.
 *
 * @param quarantine where records go that a recovery declared lost
 * @param producers the cache of each partition loop
 * @param lease the state of this broker's lease now; asked after what it vouches for was looked at
 * @param readers read batches from the disk for followers
 * @param coordinators the way to the coordinators of transactions
 */
public record PartitionEnvironment(
        LogStore store,
        LogQuarantine quarantine,
        TailCache tails,
        List<ProducerCache> producers,
        FollowerSenders senders,
        PeerLinks peers,
        Watchers watchers,
        RuntimeListener listener,
        Supplier<LeaseState> lease,
        DiskSpace disk,
        PeerDisks peerDisks,
        ColdReaders readers,
        TransactionCoordinators coordinators,
        RemoteReads remote) {
    /** Times and bounds of replication. */
    public ReplicationSettings replication() {
        return ReplicationSettings.DEFAULTS;
    }
}

package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.compaction.LayoutTracker;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.keys.FixedLimit;
import io.thalweg.broker.keys.HotKeys;
import io.thalweg.broker.keys.KeyIndex;
import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyQuery;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.keys.KeyVisibility;
import io.thalweg.broker.keys.KeyedLog;
import io.thalweg.broker.keys.MemoryKeyStore;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.KeyHash;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.keys.CommittedReads;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The production key index and reads of one partition, on whichever replica leads it. */
final class ModelKeys {
    private static final LogId LOG = new LogId(1);
    private static final long POLL_MILLIS = 10;
    private static final int MAX_POLLS = 25;

    private final World world;
    private final ModelPartition partition;

    /** The committed batches, which are the same on every leader. */
    private final MemoryLogStore store = new MemoryLogStore();

    private final LayoutTracker layout = new LayoutTracker(store, LOG);
    private final KeyIndex index = new KeyIndex(
            new KeyIndex.Environment(
                    new MemoryKeyStore(), new HotKeys(4_096), new FixedLimit(), Long.MAX_VALUE, rows -> {}),
            new KeyScheme(0, 1, key -> KeyHash.of(key) & 15),
            new TreeMap<>());
    private int end;
    private long chain;

    ModelKeys(World world, ModelPartition partition) {
        this.world = world;
        this.partition = partition;
        store.write(new LogChanges().create(LOG, partition.seed));
    }

    void read(KeyQuery query, KeyVisibility visibility, Consumer<Response<KeyLookup>> respond) {
        new CommittedReads(partition.id, world::enlist, lookup -> {
                    var done = new CompletableFuture<KeyLookup>();
                    poll(lookup, MAX_POLLS, done);
                    return done;
                })
                .read(query, visibility)
                .handle((lookup, failure) -> failure == null ? Response.of(lookup) : Response.<KeyLookup>unavailable())
                .thenAccept(response -> world.clock.in(0, () -> respond.accept(response)));
    }

    private void poll(KeyLookup lookup, int left, CompletableFuture<KeyLookup> done) {
        KeyLookup.Status status = KeyLookup.Status.AWAITS_LEADERSHIP;
        ModelReplica leader = partition.establishedLeader();
        if (leader != null) {
            KeyedLog log = view(leader);
            index.catchUp(log, world.clock.now());
            status = lookup.advance(index, () -> log);
        }
        world.cluster.reachIf(status == KeyLookup.Status.AWAITS_TRANSACTION, TransferOracle.Reached.MARKER_AWAITED);
        if (status == KeyLookup.Status.DONE) {
            done.complete(lookup);
        } else if (left == 0) {
            done.completeExceptionally(new TimeoutException());
        } else {
            world.clock.in(POLL_MILLIS, () -> poll(lookup, left - 1, done));
        }
    }

    private KeyedLog view(ModelReplica leader) {
        while (end < leader.highWatermark()) {
            RecordBatch batch = leader.log.get(end++);
            chain = batch.chainAfter(chain);
            layout.appended(batch);
            LogChanges changes = new LogChanges().append(LOG, batch, chain);
            layout.store(end, changes);
            store.write(changes.state(LOG, new LogState(0, end, end)));
        }
        var log = new LogicalLog(store, LOG, layout.layout(0, false), leader.view());
        return new KeyedLog(log, 1, end, true, true, true, false);
    }
}

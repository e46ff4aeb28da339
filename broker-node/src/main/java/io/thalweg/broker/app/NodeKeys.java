package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.log.KeyStore;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.metrics.KeyMeters;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.keys.DescendantCalls;
import io.thalweg.broker.rpc.keys.ErasureEndpoint;
import io.thalweg.broker.rpc.keys.IndexWatch;
import io.thalweg.broker.rpc.keys.KeyEndpoint;
import io.thalweg.broker.rpc.keys.KeyLeaders;
import io.thalweg.broker.rpc.keys.KeyRouter;
import io.thalweg.broker.rpc.keys.KeyTransactions;
import io.thalweg.broker.rpc.keys.KeyWatches;
import io.thalweg.broker.rpc.keys.LocalKeys;
import io.thalweg.broker.rpc.keys.PeerKeyEndpoint;
import io.thalweg.broker.rpc.keys.PlacementCensus;
import io.thalweg.broker.rpc.keys.PlacementRecorder;
import io.thalweg.broker.rpc.keys.ReplicaQuestions;
import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.rpc.queue.leader.Retries;
import io.thalweg.broker.runtime.BrokerRuntime;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.keys.KeyIndexes;
import io.thalweg.broker.runtime.keys.KeyStoreFiles;
import io.thalweg.broker.runtime.keys.KeyThreads;
import io.thalweg.broker.runtime.keys.SharedBuildLimit;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.storage.rocksdb.RocksKeyStore;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Puts calls by key together: the indexes of this broker's replicas, the route to all leaders, and the services. */
final class NodeKeys {
    private static final String DIRECTORY = "keys";

    /** Lookups wait for the disk when they read the index. */
    private static final int MIN_LOOKUP_THREADS = 4;

    private static final int CPUS_PER_INDEXER = 4;

    /** What the broker has started before. */
    record Sources(
            ClientServices.Sources services,
            BrokerRuntime runtime,
            NodeQueues queues,
            PeerChannels channels,
            NodeStatistics statistics,
            ScheduledExecutorService timer) {}

    private final KeyIndexes indexes;
    private final BindableService forClients;
    private final BindableService forPeers;
    private final BindableService erasures;
    private final PlacementRecorder recorder;

    /** To be called before the first image arrives. */
    NodeKeys(
            ServerSettings settings,
            Sources sources,
            KeyTransactions transactions,
            MetricsRegistry metrics,
            ProcessClock processClock,
            NodeThreads threads,
            Assembly assembly) {
        ImageView view = sources.services().view();
        AppendBudget budget = sources.services().appends();
        var clock = new LoopClock(processClock.wallMillis(), processClock.nanos());
        Executor lookups = threads.uninterruptedPool(
                "key-lookup", Math.max(MIN_LOOKUP_THREADS, settings.node().cpus() / 2));
        this.indexes = indexes(settings, sources, clock, threads, lookups);
        assembly.add("key indexes", indexes, indexes::close);
        view.subscribe(indexes::onImage);
        KeyMeters.register(metrics, indexes);

        var replicas = new ReplicaQuestions(
                sources.runtime().hosted(),
                indexes,
                () -> sources.statistics().storage().erasedBeforeMillis(),
                clock.wallMillis().getAsLong(),
                lookups);
        var watches = new KeyWatches(sources.runtime().access()::onCommitted, sources.timer(), budget);
        var local = new LocalKeys(view, replicas, sources.queues().appends(), watches, transactions, budget, clock);
        var leaders = new KeyLeaders(settings.node().broker(), local, sources.channels(), clock.nanos());
        local.askThrough(leaders);
        assembly.add("key calls", leaders, leaders::close);
        leaders.start(view, sources.timer());
        var placement = new PlacementCensus(view, leaders, clock.nanos());
        view.subscribe(placement::onImage);
        var retries = new Retries(sources.timer(), clock.nanos());
        var router = new KeyRouter(view, sources.queues().images(), leaders, placement, budget, retries);
        this.forClients = new KeyEndpoint(router, sources.statistics().listener());
        this.erasures = new ErasureEndpoint(view, router, leaders);
        this.recorder = supervise(settings.node().broker(), sources, indexes, leaders, placement);
        this.forPeers = new PeerKeyEndpoint(settings.node().clusterId(), local);
    }

    /** Keeps producers, copies and changes of the leader from failing the calls by key. */
    private static PlacementRecorder supervise(
            BrokerId self, Sources sources, KeyIndexes indexes, KeyLeaders leaders, PlacementCensus placement) {
        ImageView view = sources.services().view();
        var metadata = new MetadataChanges(sources.services().membership().proposer(), view, UUID::randomUUID);
        Function<Command, CompletableFuture<Void>> changes = command -> metadata.propose(command, false)
                .thenCompose(proposed -> Replies.accepted(proposed.reply()))
                .thenAccept(_ -> {});
        var recorder = new PlacementRecorder(self, view, indexes, placement, changes);
        sources.runtime().askDescendantsThrough(new DescendantCalls(view, leaders, changes));
        sources.services().rewrites().gateWith(recorder);
        var watch = new IndexWatch(self, view, sources.runtime().hosted(), indexes, leaders);
        repeat(sources.timer(), watch::check, IndexWatch.INTERVAL_MILLIS);
        repeat(sources.timer(), recorder::verify, PlacementRecorder.INTERVAL_MILLIS);
        return recorder;
    }

    private static void repeat(ScheduledExecutorService timer, Runnable task, long millis) {
        timer.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    private static KeyIndexes indexes(
            ServerSettings settings, Sources sources, LoopClock clock, NodeThreads threads, Executor lookups) {
        NodeSettings node = settings.node();
        PartitionAccess partitions = sources.runtime().access();
        var limit = new SharedBuildLimit(partitions.disk(), NodeBuilder.cleanerBytesPerSecond(settings), clock.nanos());
        var pools = new KeyThreads(
                lookups,
                threads.uninterruptedPool("key-indexer", Math.max(1, node.cpus() / CPUS_PER_INDEXER)),
                threads.uninterruptedPool("key-store", 1),
                sources.timer());
        var files = new RocksFiles(node.dataDirectory().resolve(DIRECTORY), node.eraseAfter() != null, pools.store());
        return new KeyIndexes(
                new KeyIndexes.Settings(node.broker(), files, limit, node.eraseAfter()),
                sources.runtime().hosted(),
                partitions,
                pools,
                clock);
    }

    private record RocksFiles(Path directory, boolean erases, Executor background) implements KeyStoreFiles {
        @Override
        public KeyStore open() {
            return RocksKeyStore.open(directory, erases, background);
        }

        @Override
        public void delete() {
            RocksKeyStore.delete(directory);
        }
    }

    BindableService forClients() {
        return forClients;
    }

    BindableService erasures() {
        return erasures;
    }

    BindableService forPeers() {
        return forPeers;
    }

    List<String> warnings() {
        return Stream.concat(recorder.warnings().stream(), indexes.warnings().stream())
                .toList();
    }
}

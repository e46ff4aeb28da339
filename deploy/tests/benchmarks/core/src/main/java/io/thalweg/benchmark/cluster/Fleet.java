package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.load.CpuTime;
import io.thalweg.benchmark.load.Disk;
import io.thalweg.benchmark.load.Job;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.load.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clusters and load generators of a run. Each starts when it is first needed and then stays up, so that the systems
 * can take turns without losing their warm-up. Used by one thread; a shutdown hook may close it at any time.
 */
public final class Fleet implements AutoCloseable {
    /** The time that a job may take in addition to its span and its volume. */
    private static final Duration MAX_OVERHEAD = Duration.ofMinutes(3);

    private static final long MIN_BYTES_PER_SECOND = 10_000_000;
    private static final int SLOW_JOB_SECONDS = 300;
    private static final int MAX_DELETION_SECONDS = 30;
    private static final long SIGNAL_MILLIS = 500;

    private final Site site;
    private final boolean keep;
    private final Map<BrokerSetup, Site> sites = new HashMap<>();
    private final Map<BrokerSetup, Cluster> clusters = new HashMap<>();
    private final Map<List<String>, LoadGenerator> generators = new HashMap<>();
    private final Set<BrokerSetup> failed = new HashSet<>();
    private final BrokerSetup mirrorTarget = new ThalwegSystem();
    private final Thread hook = new Thread(this::stopOnExit, "fleet-shutdown");
    private long freeBytes;
    private boolean closed;

    /** @param keep whether the directories of the brokers stay after a cluster has stopped */
    public Fleet(Site site, boolean keep) {
        this.site = site;
        this.keep = keep;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Starts the processes of a system if necessary. Returns their ids, which change when a JVM is replaced. */
    public synchronized List<Long> start(SystemUnderTest system) throws IOException, InterruptedException {
        checkOpen();
        Cluster cluster = cluster(system.brokers());
        List<Long> pids = new ArrayList<>(cluster.pids().values());
        pids.add(generator(system, cluster).pid());
        return pids;
    }

    /** A job that fails because the user has stopped the run must not count as a failure of its system. */
    private synchronized void checkOpen() throws InterruptedException {
        if (closed) {
            throw new InterruptedException("the run was stopped");
        }
    }

    private synchronized Cluster cluster(BrokerSetup setup) throws IOException, InterruptedException {
        checkOpen();
        Cluster cluster = clusters.get(setup);
        if (cluster == null) {
            String name = "cluster-" + (sites.size() + 1);
            cluster = Cluster.start(setup, sites.computeIfAbsent(setup, absent -> site.in(name)));
            clusters.put(setup, cluster);
        }
        return cluster;
    }

    private synchronized LoadGenerator generator(SystemUnderTest system, Cluster cluster)
            throws IOException, InterruptedException {
        checkOpen();
        List<String> program = system.load(cluster.site());
        LoadGenerator generator = generators.get(program);
        if (generator != null && generator.isAlive()) {
            return generator;
        }
        if (generator != null) {
            generator.close();
        }
        generator = new LoadGenerator(site, program);
        generators.put(program, generator);
        return generator;
    }

    /** Writes the dirty pages of earlier jobs, and waits until all processes are idle or the limit has passed. */
    public void awaitIdle(Duration limit) throws InterruptedException {
        Disk.sync();
        CpuTime.awaitIdle(pids(), clusterCount(), limit);
    }

    private synchronized int clusterCount() {
        return clusters.size();
    }

    private synchronized List<Long> pids() {
        return Stream.concat(
                        clusters.values().stream().flatMap(cluster -> cluster.pids().values().stream()),
                        generators.values().stream().map(LoadGenerator::pid))
                .toList();
    }

    /** Runs a workload. Afterwards, the cluster is stopped if it has lost a broker or its load generator. */
    public void run(SystemUnderTest system, Workload workload, Map<Metric, Double> results)
            throws IOException, InterruptedException {
        awaitDiskSpace();
        List<Long> active = start(system);
        String other = otherBootstrap(system, workload);
        List<Long> standby =
                pids().stream().filter(pid -> !active.contains(pid)).toList();
        Cluster cluster = cluster(system.brokers());
        LoadGenerator generator = generator(system, cluster);
        Job job = new Job(
                workload,
                cluster.bootstrap(system.clientPort()),
                cluster.site().folder(),
                cluster.pids(),
                standby,
                system.programs(site, other));
        try {
            generator.run(job, cluster, limit(workload), results);
            if (cluster.hasCrashed()) {
                throw new IOException("a broker has crashed");
            }
        } catch (IOException e) {
            markFailed(system.brokers());
            // The failed job may have left threads behind, which would disturb the next one.
            if (workload.kind() == Workload.Kind.SINGLE) {
                generator.close();
            }
            throw new IOException(
                    (cluster.hasCrashed() ? "a broker crashed\n" : "") + e.getMessage()
                            + "\nthe logs of the brokers stay in " + site.folder(),
                    e);
        } finally {
            if (workload.kind().killsBroker() || cluster.hasCrashed() || !generator.isAlive()) {
                stop(system.brokers());
            }
        }
    }

    private String otherBootstrap(SystemUnderTest system, Workload workload) throws IOException, InterruptedException {
        if (workload.kind() == Workload.Kind.MIRROR) {
            return cluster(mirrorTarget).bootstrap(0);
        }
        return system instanceof PeerSystem ? cluster(system.brokers()).bootstrap(ThalwegSystem.KAFKA) : "";
    }

    /** Brokers delete the topics of earlier jobs in the background, and a fast writer could fill the disk first. */
    public void awaitDiskSpace() throws IOException, InterruptedException {
        FileStore disk = Files.getFileStore(site.folder());
        for (int second = 0; second < MAX_DELETION_SECONDS; second++) {
            if (disk.getUsableSpace() >= freeBytes * 0.8) {
                freeBytes = Math.max(freeBytes, disk.getUsableSpace());
                return;
            }
            TimeUnit.SECONDS.sleep(1);
        }
        freeBytes = disk.getUsableSpace();
    }

    /**
     * Stops all clusters and load generators that these systems do not use.
     *
     * @param next the kind of the next job; only a mirror keeps the target of the previous one
     */
    public synchronized void retain(List<SystemUnderTest> systems, Workload.Kind next) throws IOException {
        for (BrokerSetup setup : List.copyOf(clusters.keySet())) {
            boolean isTarget = next == Workload.Kind.MIRROR && setup.equals(mirrorTarget);
            if (!isTarget
                    && systems.stream().noneMatch(system -> system.brokers().equals(setup))) {
                stop(setup);
            }
        }
        Set<List<String>> programs = systems.stream()
                .map(system -> system.load(sites.getOrDefault(system.brokers(), site)))
                .collect(Collectors.toSet());
        generators.forEach((program, generator) -> {
            if (!programs.contains(program)) {
                generator.close();
            }
        });
        generators.keySet().retainAll(programs);
    }

    private void markFailed(BrokerSetup setup) throws InterruptedException {
        // Ctrl-C reaches the other processes too, and they may end before the shutdown hook starts.
        TimeUnit.MILLISECONDS.sleep(SIGNAL_MILLIS);
        synchronized (this) {
            checkOpen();
            failed.add(setup);
        }
    }

    private static Duration limit(Workload workload) {
        boolean isSlow = workload.kind() == Workload.Kind.SCALE || workload.kind() == Workload.Kind.STORED;
        return MAX_OVERHEAD
                .plusSeconds(isSlow ? SLOW_JOB_SECONDS : 0)
                .plusSeconds(workload.span().leadInSeconds())
                .plusSeconds(workload.span().seconds())
                .plusSeconds(workload.span().maxRestSeconds())
                .plusSeconds(workload.records().totalBytes() / MIN_BYTES_PER_SECOND);
    }

    /** Stops a cluster, if it is running, and deletes its files. The logs of a cluster with a failed job stay. */
    private synchronized void stop(BrokerSetup setup) throws IOException {
        Cluster cluster = clusters.remove(setup);
        if (cluster == null) {
            return;
        }
        cluster.close();
        Path directory = cluster.site().folder();
        if (!keep) {
            for (int id = 1; id <= Site.BROKERS; id++) {
                delete(cluster.site().broker(id).resolve("data"));
            }
        }
        if (failed.remove(setup) || keep) {
            Path kept = Files.createTempDirectory(site.folder(), directory.getFileName() + "-");
            Files.move(directory, kept, StandardCopyOption.REPLACE_EXISTING);
        } else {
            delete(directory);
        }
    }

    private static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private synchronized void stopAll() throws IOException {
        closed = true;
        generators.values().forEach(LoadGenerator::close);
        clusters.values().forEach(Cluster::close);
        for (BrokerSetup setup : List.copyOf(clusters.keySet())) {
            stop(setup);
        }
    }

    private void stopOnExit() {
        try {
            stopAll();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (!closed) {
            Runtime.getRuntime().removeShutdownHook(hook);
            stopAll();
        }
    }
}

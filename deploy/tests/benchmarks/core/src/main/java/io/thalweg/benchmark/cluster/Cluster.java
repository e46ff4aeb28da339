package io.thalweg.benchmark.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Three broker processes on loopback. Used by one thread. */
public final class Cluster implements AutoCloseable {
    private final Site site;
    private final Ports ports;
    private final Map<Integer, ServerProcess> brokers = new TreeMap<>();
    private final Set<Integer> killed = new HashSet<>();

    private Cluster(Site site, Ports ports) {
        this.site = site;
        this.ports = ports;
    }

    /** Starts the brokers with empty data directories, and does not wait until they serve. */
    public static Cluster start(BrokerSetup setup, Site site) throws IOException, InterruptedException {
        Cluster cluster = new Cluster(site, Ports.free(setup.portsPerBroker()));
        setup.prepare(site, cluster.ports);
        for (int id = 1; id <= Site.BROKERS; id++) {
            Path log = site.broker(id).resolve("server.log");
            cluster.brokers.put(id, ServerProcess.start(setup.broker(site, id), log));
        }
        return cluster;
    }

    Site site() {
        return site;
    }

    public String bootstrap(int port) {
        return ports.bootstrap(port);
    }

    /** Returns the process id of each broker. */
    Map<Integer, Long> pids() {
        Map<Integer, Long> pids = new TreeMap<>();
        brokers.forEach((id, broker) -> pids.put(id, broker.pid()));
        return pids;
    }

    void kill(int id) {
        killed.add(id);
        broker(id).kill();
    }

    void restart(int id) throws IOException {
        broker(id).kill();
        broker(id).restart();
    }

    /** Whether a broker has ended although nobody killed it. */
    public boolean hasCrashed() {
        return brokers.keySet().stream().anyMatch(id -> !broker(id).isAlive() && !killed.contains(id));
    }

    private ServerProcess broker(int id) {
        return Objects.requireNonNull(brokers.get(id), () -> "there is no broker " + id);
    }

    /** Kills the brokers, and leaves their files. */
    @Override
    public void close() {
        brokers.values().forEach(ServerProcess::kill);
    }
}

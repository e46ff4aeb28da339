package io.thalweg.system.chaos.cluster;

import io.thalweg.system.chaos.disk.BrokerDisk;
import io.thalweg.system.chaos.disk.Shim;
import io.thalweg.system.chaos.network.Address;
import io.thalweg.system.chaos.network.Cuts;
import io.thalweg.system.chaos.network.Direction;
import io.thalweg.system.chaos.network.Listener;
import io.thalweg.system.chaos.network.Network;
import io.thalweg.system.chaos.network.NetworkKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Some brokers, each a process of the distribution, that are also the voters. */
public final class BrokerSet implements AutoCloseable {
    /** How many there usually are. */
    public static final int SIZE = 3;

    /** In place of a session timeout: leaves that timeout and the probation at their defaults. */
    public static final String DEFAULT_TIMING = "";

    private final int size;
    private final Network network;
    private final String sessionTimeout;
    private final Cuts cuts;
    private final List<BrokerProcess> brokers;
    private final Queue<Runnable> faultEnds = new ArrayDeque<>();
    private boolean disks;

    private BrokerSet(Path home, Path folder, String sessionTimeout, int size, NetworkKind kind) {
        this.size = size;
        this.sessionTimeout = sessionTimeout;
        this.network = kind.create(size, this::processes);
        this.cuts = new Cuts(size);
        String cluster = UUID.randomUUID().toString();
        this.brokers = IntStream.rangeClosed(1, size)
                .mapToObj(id -> new BrokerProcess(
                        id,
                        home,
                        folder.resolve("broker-" + id),
                        network.inside(id),
                        settings(id, cluster, folder.resolve("broker-" + id + "/data")),
                        network.dialled(id, Listener.HTTP)))
                .toList();
    }

    /**
     * Makes them; {@link #heal} starts them. They do not outlive this process.
     *
     * @param home root of the checkout that holds {@code deploy/bin/thalweg}
     * @param folder where they keep configuration, log and data
     */
    public static BrokerSet of(Path home, Path folder, String sessionTimeout) {
        return of(home, folder, sessionTimeout, SIZE);
    }

    /** As {@link #of(Path, Path, String)}, with another number of them. */
    public static BrokerSet of(Path home, Path folder, String sessionTimeout, int size) {
        return of(home, folder, sessionTimeout, size, NetworkKind.best());
    }

    /** As {@link #of(Path, Path, String, int)}, on a certain network, which must be possible here. */
    public static BrokerSet of(Path home, Path folder, String sessionTimeout, int size, NetworkKind kind) {
        BrokerSet brokers = new BrokerSet(home, folder, sessionTimeout, size, kind);
        Runtime.getRuntime().addShutdownHook(new Thread(brokers::closeAtExit, "chaos-end"));
        return brokers;
    }

    /** Puts a disk that can fail under each of them. Before their first start. */
    public BrokerSet onDisks(Shim shim) {
        for (BrokerProcess broker : brokers) {
            Path folder = broker.data().resolveSibling("disk");
            broker.use(new BrokerDisk(shim, broker.data(), folder));
        }
        disks = true;
        return this;
    }

    /** Opens the Kafka port of each of them, from their next start on. */
    public BrokerSet withKafkaPort() {
        for (BrokerProcess broker : brokers) {
            broker.setVariable("THALWEG_LISTENER_KAFKA_BIND", bound(broker.id(), Listener.KAFKA));
            broker.setVariable("THALWEG_LISTENER_KAFKA_ADVERTISED", dialled(broker.id(), Listener.KAFKA));
        }
        return this;
    }

    /** Makes garbage collection run all the time, from their next start on. Brokers on disks do that anyway. */
    public BrokerSet withForcedCollection() {
        brokers.forEach(broker -> broker.forceCollection(true));
        return this;
    }

    /** Whether the disks of all can fail. */
    public boolean hasDisks() {
        return disks;
    }

    private Map<String, String> settings(int id, String cluster, Path data) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("cluster.id", cluster);
        settings.put("broker.id", Integer.toString(id));
        settings.put("data.dir", data.toString());
        settings.put(
                "metadata.voters",
                IntStream.rangeClosed(1, size).mapToObj(this::voter).collect(Collectors.joining(",")));
        settings.put("listener.client.bind", bound(id, Listener.CLIENT));
        settings.put("listener.client.advertised", dialled(id, Listener.CLIENT));
        settings.put("listener.peer.bind", bound(id, Listener.PEER));
        settings.put("listener.peer.advertised", dialled(id, Listener.PEER));
        settings.put("listener.raft.bind", bound(id, Listener.RAFT));
        settings.put("http.bind", bound(id, Listener.HTTP));
        settings.put("insecure", Boolean.toString(!bound(id, Listener.CLIENT).startsWith("127.")));
        if (!sessionTimeout.equals(DEFAULT_TIMING)) {
            settings.put("session.timeout", sessionTimeout);
            settings.put("demotion.probation", "1s");
        }
        settings.put("shutdown.timeout", "10s");
        return settings;
    }

    private String voter(int id) {
        return id + "@" + dialled(id, Listener.PEER) + ":"
                + network.dialled(id, Listener.RAFT).port();
    }

    private String bound(int broker, Listener listener) {
        return network.bound(broker, listener).toString();
    }

    private String dialled(int broker, Listener listener) {
        return network.dialled(broker, listener).toString();
    }

    private Map<Long, Integer> processes() {
        Map<Long, Integer> processes = new TreeMap<>();
        brokers.forEach(broker -> broker.process().ifPresent(process -> processes.put(process, broker.id())));
        return processes;
    }

    /** Addresses of all, for clients. */
    public String bootstrap() {
        return addresses(Listener.CLIENT);
    }

    /** Addresses of all, for Kafka's clients; see {@link #withKafkaPort}. */
    public String kafkaBootstrap() {
        return addresses(Listener.KAFKA);
    }

    private String addresses(Listener listener) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(id -> dialled(id, listener))
                .collect(Collectors.joining(","));
    }

    /** Where others reach that port of that broker. */
    public Address address(int broker, Listener listener) {
        return network.dialled(broker, listener);
    }

    public List<BrokerProcess> all() {
        return brokers;
    }

    /** Whether a broker is taking unusually long to start. From any thread. */
    public boolean hasSlowStart() {
        return brokers.stream().anyMatch(BrokerProcess::isStartingSlowly);
    }

    /** Returns all brokers but one. */
    public List<BrokerProcess> except(BrokerProcess broker) {
        return brokers.stream().filter(other -> other.id() != broker.id()).toList();
    }

    public BrokerProcess broker(int id) {
        return brokers.get(id - 1);
    }

    public static boolean canLimitCpu() {
        return CpuQuota.isPossible();
    }

    public boolean canCut() {
        return network.canCut();
    }

    /** Cuts it off from all others and from clients; see {@link Network#lose}. */
    public void cut(BrokerProcess broker, Direction direction) {
        cuts.cut(broker.id(), direction);
        network.lose(cuts.flows());
    }

    /** Cuts it off from all others; clients still reach it. */
    public void cutFromBrokers(BrokerProcess broker, Direction direction) {
        cuts.cutFromBrokers(broker.id(), direction);
        network.lose(cuts.flows());
    }

    public boolean canDropPackets() {
        return network.canDropPackets();
    }

    /** Makes the link between two brokers lossy until {@link #heal}. */
    public void dropPackets(BrokerProcess broker, BrokerProcess peer, int percent) {
        faultEnds.add(network.dropPackets(broker.id(), peer.id(), percent));
    }

    /** Begins a fault now and once per period until {@link #heal}. Until then, another thread uses its broker. */
    public void repeat(Runnable begin, Runnable end, Duration length, Duration period) {
        AtomicBoolean healed = new AtomicBoolean();
        Runnable cycles = () -> {
            while (!healed.get()) {
                begin.run();
                Patience.until(length, healed::get);
                end.run();
                Patience.until(period.minus(length), healed::get);
            }
        };
        var running = CompletableFuture.runAsync(cycles, task -> new Thread(task, "repeated-fault").start());
        faultEnds.add(() -> {
            healed.set(true);
            running.join();
        });
    }

    private void endFaults() {
        while (!faultEnds.isEmpty()) {
            faultEnds.remove().run();
        }
    }

    /** Ends every fault: all run, connected. */
    public void heal() {
        endFaults();
        for (BrokerProcess broker : brokers) {
            cuts.mend(broker.id());
            network.lose(cuts.flows());
            broker.mendDisk();
            broker.liftCpuLimit();
            broker.resume();
            broker.start();
        }
    }

    public boolean areReady() {
        return brokers.stream().allMatch(BrokerProcess::isReady);
    }

    /** What the logs of all tell of defects. */
    public List<String> alarms() {
        return brokers.stream().flatMap(broker -> broker.alarms().stream()).toList();
    }

    private void closeAtExit() {
        brokers.forEach(BrokerProcess::close);
        network.closeAtExit();
    }

    /** Kills all; their files stay. */
    @Override
    public void close() {
        try {
            endFaults();
        } finally {
            brokers.forEach(BrokerProcess::close);
            network.close();
        }
    }
}

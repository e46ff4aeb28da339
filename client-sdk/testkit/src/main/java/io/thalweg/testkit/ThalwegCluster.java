package io.thalweg.testkit;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.admin.PartitionDescription;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Real brokers in this JVM, on free ports of the loopback interface, with their data in a folder that goes away with
 * them. Nothing of them is simulated: they elect, replicate, sync to disk and speak gRPC as in production. Thread-safe.
 *
 * <p>Do not block the JVM's common pool, as {@code CompletableFuture.runAsync(work)} without an executor does: the
 * metadata's Raft log is appended there, and on two processors Java 25 has one thread for all.
 *
 * <pre>{@code
 * try (ThalwegCluster cluster = ThalwegCluster.start(3)) {
 *     ThalwegClient client = cluster.client();
 *     client.admin().createTopic(NewTopic.named("orders").partitions(6).replicas(3)).join();
 *     try (Producer<String, String> producer = client.producer(Serdes.string(), Serdes.string()).build()) {
 *         producer.sendAndWait(ProducerRecord.of("orders", "c-42", "first"));
 *         cluster.leaderOf("orders", 0).kill();
 *         producer.sendAndWait(ProducerRecord.of("orders", "c-42", "second"));
 *     }
 * }
 * }</pre>
 */
public final class ThalwegCluster implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ThalwegCluster.class);

    /** The first connection waits for the classes of both ends, on a machine that runs other tests too. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterLayout layout;
    private final @Nullable Path ownFolder;
    private final List<ClusterBroker> brokers;
    private final AtomicReference<@Nullable ThalwegClient> client = new AtomicReference<>();
    private final @Nullable ClusterSecrets secrets;
    private final Map<String, Path> profiles = new ConcurrentHashMap<>();
    private final Map<String, ThalwegClient> userClients = new ConcurrentHashMap<>();

    private ThalwegCluster(ClusterLayout layout, @Nullable Path ownFolder, @Nullable ClusterSecrets secrets) {
        this.secrets = secrets;
        this.layout = layout;
        this.ownFolder = ownFolder;
        this.brokers = IntStream.rangeClosed(1, layout.brokers())
                .mapToObj(id -> new ClusterBroker(layout, id, this::brokers))
                .toList();
    }

    /**
     * Starts that many brokers, numbered from 1, and waits until all are ready, at most 60 s each. The first three hold
     * the metadata; with fewer, the first alone.
     *
     * @throws IllegalStateException when one does not start; those that did are stopped again
     */
    public static ThalwegCluster start(int brokers) {
        return builder().brokers(brokers).start();
    }

    /** Begins a cluster of three brokers in a temporary folder. */
    public static ThalwegClusterBuilder builder() {
        return new ThalwegClusterBuilder();
    }

    /** Starts a cluster in {@code folder}, or in a temporary folder that {@link #close} deletes. */
    static ThalwegCluster start(int brokers, @Nullable Path folder, boolean secure, Map<String, String> settings) {
        Path data = folder == null ? temporaryFolder() : folder;
        ClusterSecrets secrets = secure ? new ClusterSecrets(data.resolve("secrets")) : null;
        Map<String, String> shared = new HashMap<>(secrets == null ? Map.of() : secrets.settings());
        shared.putAll(settings);
        ThalwegCluster cluster =
                new ThalwegCluster(ClusterLayout.of(data, brokers, shared), folder == null ? data : null, secrets);
        try {
            cluster.startBrokers();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts all brokers that do not run, together, as a quorum needs it, and waits until they are ready. */
    public void startBrokers() {
        List<ClusterBroker> stopped =
                brokers.stream().filter(broker -> !broker.isRunning()).toList();
        stopped.forEach(ClusterBroker::begin);
        stopped.forEach(ClusterBroker::awaitReady);
    }

    /** Addresses of all brokers, {@code HOST:PORT,HOST:PORT}, for a client of your own. */
    public String bootstrap() {
        return layout.bootstrap();
    }

    /** A client of this cluster, always the same one; closed with the cluster. In a secured one it is {@code admin}. */
    public ThalwegClient client() {
        ThalwegClient existing = client.get();
        if (existing != null) {
            return existing;
        }
        ThalwegClient connected = connect();
        ThalwegClient first = client.compareAndExchange(null, connected);
        if (first == null) {
            return connected;
        }
        connected.close();
        return first;
    }

    /** A new client that may do everything. */
    ThalwegClient connect() {
        return secrets == null
                ? clientBuilder().connect()
                : clientBuilder()
                        .credentials(Credentials.tokenFile(secrets.adminSecret()))
                        .connect();
    }

    /** A client of that user, with its {@link #profile}; always the same one, and closed with the cluster. */
    public ThalwegClient client(String user) {
        Path profile = profile(user);
        return userClients.computeIfAbsent(
                user,
                name -> ThalwegClient.builder()
                        .profile(profile)
                        .connectTimeout(CONNECT_TIMEOUT)
                        .connect());
    }

    /** For a client of your own: it has the addresses, trusts a secured cluster, and has no credentials yet. */
    public ThalwegClientBuilder clientBuilder() {
        ThalwegClientBuilder builder =
                ThalwegClient.builder().bootstrap(bootstrap()).connectTimeout(CONNECT_TIMEOUT);
        return secrets == null ? builder : builder.tls(Tls.trusting(secrets.authorities()));
    }

    /**
     * A profile file with the addresses, the CA and an API token of that user; always the same one.
     *
     * @throws IllegalStateException when the cluster is not secured
     * @throws java.util.concurrent.CompletionException when there is no such user
     */
    public Path profile(String user) {
        ClusterSecrets files = secrets();
        return profiles.computeIfAbsent(
                user,
                name -> files.profile(
                        bootstrap(),
                        client().access().createToken(NewToken.of(name)).join().token()));
    }

    /** A new client certificate of a secured cluster. Its user needs no entry. */
    public Credentials certificate(String user) {
        return secrets().certificate(user);
    }

    /** The PEM file that clients of a secured cluster trust. */
    public Path ca() {
        return secrets().authorities();
    }

    /** The former name of {@link #ca}. */
    public Path authorities() {
        return ca();
    }

    /** The file with the admin secret of a secured cluster. */
    public Path adminSecretFile() {
        return secrets().adminSecret();
    }

    private ClusterSecrets secrets() {
        if (secrets == null) {
            throw new IllegalStateException("this cluster is not secured; start it with builder().secure()");
        }
        return secrets;
    }

    /** All brokers, also those that do not run, in the order of their ids. */
    public List<ClusterBroker> brokers() {
        return brokers;
    }

    /**
     * The broker of that id.
     *
     * @throws IllegalArgumentException when there is none
     */
    public ClusterBroker broker(int id) {
        if (id < 1 || id > brokers.size()) {
            throw new IllegalArgumentException("no broker " + id + "; there are 1 to " + brokers.size());
        }
        return brokers.get(id - 1);
    }

    /**
     * The broker that leads a partition, as the cluster says now; it may have changed by the time of return.
     *
     * @throws IllegalArgumentException when the topic has no such partition
     * @throws IllegalStateException when nobody leads it now
     * @throws java.util.concurrent.CompletionException when the cluster does not know the topic, or does not answer
     */
    public ClusterBroker leaderOf(String topic, int partition) {
        TopicDescription description = client().admin().describeTopic(topic).join();
        PartitionDescription found = description.partitions().stream()
                .filter(candidate -> candidate.partition() == partition)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(topic + " has no partition " + partition));
        if (found.leader() == 0) {
            throw new IllegalStateException(topic + "-" + partition + " has no leader now");
        }
        return broker(found.leader());
    }

    /**
     * Closes its clients, kills the brokers and deletes the temporary folder. Never throws; calling it again does
     * nothing.
     */
    @Override
    public void close() {
        userClients.values().forEach(ThalwegClient::close);
        ThalwegClient open = client.getAndSet(null);
        if (open != null) {
            open.close();
        }
        // Together: each waits up to a second for its Raft log, and survivors would elect and copy meanwhile.
        brokers.stream()
                .map(broker -> CompletableFuture.runAsync(
                        broker::kill, task -> new Thread(task, "thalweg-testkit-end-" + broker.id()).start()))
                .toList()
                .forEach(CompletableFuture::join);
        if (ownFolder != null) {
            delete(ownFolder);
        }
    }

    private static Path temporaryFolder() {
        try {
            return Files.createTempDirectory("thalweg-cluster-");
        } catch (IOException e) {
            throw new UncheckedIOException("no temporary folder", e);
        }
    }

    private static void delete(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("{} is not deleted: {}", folder, e.toString());
        }
    }
}

package io.thalweg.system.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.BrokerState;
import io.thalweg.client.api.admin.ClusterHealth;
import io.thalweg.client.api.admin.DegradedBroker;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.PartitionDescription;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.cluster.Probation;
import io.thalweg.system.chaos.cluster.Sanctions;
import io.thalweg.system.chaos.liveness.Liveness;
import io.thalweg.system.chaos.nemesis.Nemesis;
import io.thalweg.system.chaos.nemesis.Sickness;
import io.thalweg.system.chaos.network.Listener;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The cases of {@link SickBrokerIT}. Each begins and ends with a healthy cluster. */
final class SickBrokerCases {
    /** Distinguishes a hang from a busy machine. */
    private static final Duration LIMIT = Duration.ofSeconds(Integer.getInteger("chaos.limit", 120));
    /** Twice the time after which a single slow disk is demoted. */
    private static final Duration OBSERVATION = Duration.ofSeconds(6);

    private static final String TOPIC = "established";
    private static final int WRITES = 50;
    private static final int STARVED_PERCENT = 25;
    private static final Duration SHORT_PAUSE = Duration.ofMillis(1_400);

    private final BrokerSet brokers;
    private final ThalwegClient client;
    private final Nemesis nemesis;
    private final Applications applications;
    private final Producer<String, String> producer;
    private Sanctions sanctions;

    SickBrokerCases(BrokerSet brokers, ThalwegClient client, Nemesis nemesis, Applications applications)
            throws InterruptedException {
        this.brokers = brokers;
        this.client = client;
        this.nemesis = nemesis;
        this.applications = applications;
        this.sanctions = new Sanctions(brokers);
        this.producer = client.producer(Serdes.string(), Serdes.string()).build();
        client.admin()
                .createTopic(NewTopic.named(TOPIC).partitions(BrokerSet.SIZE).replicas(BrokerSet.SIZE))
                .join();
        awaitEstablishedClients();
    }

    BrokerProcess metadataLeader() {
        AtomicInteger leader = new AtomicInteger();
        Patience.await("a metadata leader", LIMIT, () -> {
            leader.set(client.admin().describeCluster().join().metadataLeader());
            return leader.get() > 0;
        });
        return brokers.broker(leader.get());
    }

    BrokerProcess metadataFollower() {
        return brokers.except(metadataLeader()).get(0);
    }

    void survive(Sickness sickness, BrokerProcess victim) throws InterruptedException {
        serveDuring(sickness, victim);
        heal();
    }

    void surviveAndReturnUnaided(Sickness sickness, BrokerProcess victim) throws InterruptedException {
        serveDuring(sickness, victim);
        assertThat(victim.isRunning()).as("%s is running", victim).isTrue();
        brokers.heal();
        await(
                victim + " is in sync and leads again",
                () -> degraded().stream().noneMatch(broker -> broker.id() == victim.id())
                        && partitions().allMatch(partition -> partition.inSync().contains(victim.id()))
                        && leads(victim));
        heal();
    }

    private void serveDuring(Sickness sickness, BrokerProcess victim) throws InterruptedException {
        if (!sickness.isPossible(brokers)) {
            report(sickness + " is omitted, because it needs network namespaces and nft");
            return;
        }
        inject(sickness, victim);
        Liveness.check(brokers, brokers.except(victim), LIMIT);
        awaitEstablishedClients();
        awaitDiagnosis(sickness, victim);
    }

    private void inject(Sickness sickness, BrokerProcess victim) {
        await(victim + " leads a partition", () -> !Probation.end(client) && leads(victim));
        sanctions = new Sanctions(brokers);
        report(sickness + " of " + victim + "; the metadata leader is " + metadataLeader());
        sickness.inject(brokers, victim);
    }

    /** The first case, so that the brokers are cold. */
    void sanctionNobodyForStarvation() throws InterruptedException {
        if (!BrokerSet.canLimitCpu()) {
            report("starvation is omitted, because it needs control groups");
            return;
        }
        report("all brokers are starved");
        brokers.all().forEach(broker -> broker.limitCpu(STARVED_PERCENT));
        Liveness.check(brokers, brokers.all(), LIMIT.multipliedBy(2));

        BrokerProcess victim = metadataLeader();
        report("only " + victim + " is starved");
        brokers.heal();
        victim.limitCpu(STARVED_PERCENT);
        Patience.until(OBSERVATION, () -> !sanctions.except(List.of()).isEmpty());
        await(
                "health names the starved broker",
                () -> client.admin().checkHealth().join().warnings().stream()
                        .anyMatch(line -> line.startsWith(victim + " is short of CPU time")));
        awaitEstablishedClients();

        assertThat(victim.said()).contains("This broker is short of CPU time");
        assertThat(sanctions.except(List.of()))
                .allMatch(line -> line.contains("Demoted " + victim) && line.endsWith("short of CPU time"));
        heal();
    }

    void surviveShortPausesBesideASilentBroker() throws InterruptedException {
        BrokerProcess silent = metadataFollower();
        inject(Sickness.SILENCE, silent);
        awaitDiagnosis(Sickness.SILENCE, silent);
        for (int pause = 0; pause < 2; pause++) {
            BrokerProcess leader = metadataLeader();
            leader.pause();
            Patience.until(SHORT_PAUSE, () -> false);
            leader.resume();
            awaitEstablishedClients();
        }
        awaitDiagnosis(Sickness.SILENCE, silent);
        heal();
    }

    void demoteNobodyIfAllDisksAreSlow() throws InterruptedException {
        report("all disks are slow");
        brokers.all().forEach(broker -> Sickness.SLOW_SYNCS.inject(brokers, broker));
        List<DegradedBroker> earlier = degraded();

        boolean demoted = Patience.until(
                OBSERVATION,
                () -> degraded().stream()
                        .anyMatch(broker -> broker.cause().endsWith("_disk") && !earlier.contains(broker)));

        assertThat(demoted)
                .as("a demotion although all disks are slow: %s", degraded())
                .isFalse();
        awaitEstablishedClients();
        heal();
    }

    void serveThroughAllBrokers() {
        Liveness.check(brokers, brokers.all(), LIMIT);
    }

    /** The degraded broker must rejoin, and fetch the records that were acknowledged without it. */
    void surviveSecondCrashAndOutage() throws InterruptedException {
        BrokerProcess victim = metadataFollower();
        inject(Sickness.SLOW_SYNCS, victim);
        awaitDiagnosis(Sickness.SLOW_SYNCS, victim);
        awaitEstablishedClients();

        report("a second broker crashes");
        brokers.except(victim).get(0).kill();

        awaitEstablishedClients();
        startProducersWithoutAMajority();
        heal();
    }

    /** Makes a request for a block of producer ids fail. The next liveness check needs ids from that broker. */
    private void startProducersWithoutAMajority() {
        BrokerProcess survivor = brokers.except(metadataLeader()).stream()
                .filter(BrokerProcess::isRunning)
                .findFirst()
                .orElseThrow();
        report("only " + survivor + " runs");
        brokers.except(survivor).forEach(BrokerProcess::kill);

        assertThatThrownBy(() -> {
                    for (int round = 0; round < 200; round++) {
                        Liveness.requestProducerIds(brokers.address(survivor.id(), Listener.CLIENT), 100);
                    }
                })
                .as("more ids than one block has")
                .isInstanceOf(ExecutionException.class);
    }

    private void awaitEstablishedClients() throws InterruptedException {
        await(
                "all partitions accept writes and report their latest offsets",
                () -> IntStream.range(0, BrokerSet.SIZE).allMatch(this::acceptsWrites));
        applications.awaitWrites(WRITES, LIMIT);
    }

    private boolean acceptsWrites(int partition) {
        long offset = producer.send(ProducerRecord.of(TOPIC, "key", "value").toPartition(partition))
                .join()
                .offset();
        return client
                .admin()
                .listOffsets(Map.of(new TopicPartition(TOPIC, partition), Position.latest()))
                .join()
                .values()
                .stream()
                .anyMatch(latest -> latest.highWatermark() > offset);
    }

    private void awaitDiagnosis(Sickness sickness, BrokerProcess victim) {
        long fullLoadUntil = System.nanoTime() + LIMIT.toNanos() / 6;
        await("only the sick broker is demoted, and health names it", () -> {
            // The load can starve a slow test machine, and starved brokers tolerate pauses and slow links.
            applications.setSlowdown(System.nanoTime() < fullLoadUntil ? 1 : 20);
            assertThat(sanctions.except(sickness.suspects(victim))).isEmpty();
            List<DegradedBroker> degraded = degraded();
            if (degraded.size() != 1 || !sickness.explains(degraded.get(0), victim)) {
                return false;
            }
            int id = degraded.get(0).id();
            return partitions().noneMatch(partition -> partition.inSync().contains(id)) && healthNames(id);
        });
        applications.setSlowdown(1);
    }

    private boolean healthNames(int id) {
        ClusterHealth health = client.admin().checkHealth().join();
        return health.cluster().brokers().stream()
                        .anyMatch(each -> each.id() == id && each.state() == BrokerState.FENCED)
                || health.problems().stream().anyMatch(line -> line.contains("broker " + id + " is degraded"));
    }

    private boolean leads(BrokerProcess broker) {
        return client.admin().describeCluster().join().brokers().stream()
                .anyMatch(each -> each.id() == broker.id() && each.leaders() > 0);
    }

    private List<DegradedBroker> degraded() {
        return client.admin().listDegradedBrokers().join();
    }

    private Stream<PartitionDescription> partitions() {
        return client.admin().describeTopic(TOPIC).join().partitions().stream();
    }

    private void heal() {
        brokers.heal();
        nemesis.awaitWhole("the fault");
        report("healed");
    }

    private void await(String what, BooleanSupplier condition) {
        if (!Patience.until(LIMIT, condition)) {
            throw new IllegalStateException("timed out waiting until " + what + "; degraded: " + degraded() + "; "
                    + client.admin().checkHealth().join());
        }
        report(what);
    }

    private static void report(String event) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + event);
    }
}

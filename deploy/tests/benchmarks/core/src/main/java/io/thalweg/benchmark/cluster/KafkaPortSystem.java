package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Thalweg's brokers under Kafka's load generator. It takes the place of {@link ThalwegSystem} in a comparison. */
public final class KafkaPortSystem implements SystemUnderTest {

    private final ThalwegSystem brokers = new ThalwegSystem();
    private final KafkaSystem client;

    /** @param client whose client library and load generator are used */
    public KafkaPortSystem(KafkaSystem client) {
        this.client = client;
    }

    @Override
    public String title() {
        return brokers.title();
    }

    @Override
    public String product() {
        return "Thalweg through its Kafka port";
    }

    @Override
    public List<String> notes() {
        return List.of();
    }

    @Override
    public Durability ownDurability() {
        return brokers.ownDurability();
    }

    /** Kafka's driver asks for the page cache by saying nothing, which means fsync here. */
    @Override
    public Set<Durability> durabilities() {
        return Set.of(ownDurability());
    }

    /** Kafka's driver finds the controller by an API that the port does not have. */
    @Override
    public boolean can(Workload workload) {
        return client.can(workload)
                && workload.kind() != Workload.Kind.KILL_LEADER
                && workload.kind() != Workload.Kind.KILL_CONTROLLER;
    }

    @Override
    public int portsPerBroker() {
        return brokers.portsPerBroker() + 1;
    }

    @Override
    public void prepare(Site site, Ports ports) throws IOException {
        int last = brokers.portsPerBroker();
        brokers.configure(
                site,
                ports,
                id -> Map.of(
                        "listener.kafka.bind", ports.address(id, 0), "listener.client.bind", ports.address(id, last)));
    }

    @Override
    public List<String> broker(Site site, int id) {
        return brokers.broker(site, id);
    }

    @Override
    public List<String> load(Site site) {
        return client.load(site);
    }
}

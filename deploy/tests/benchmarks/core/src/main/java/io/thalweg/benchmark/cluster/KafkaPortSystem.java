package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload;
import java.util.List;

/** Kafka's client against Thalweg. It shares the brokers with one system, and the load generator with the other. */
public final class KafkaPortSystem implements SystemUnderTest {
    private final ThalwegSystem thalweg;
    private final KafkaSystem client;

    public KafkaPortSystem(ThalwegSystem thalweg, KafkaSystem client) {
        this.thalweg = thalweg;
        this.client = client;
    }

    @Override
    public String title() {
        return thalweg.title() + " with Kafka's client";
    }

    @Override
    public List<String> notes() {
        return List.of();
    }

    @Override
    public Durability ownDurability() {
        return thalweg.ownDurability();
    }

    /**
     * Kafka's driver selects the page cache by leaving the default, which is fsync here. It finds the controller with
     * an API that the port does not have.
     */
    @Override
    public boolean can(Workload workload) {
        return client.can(workload)
                && workload.topic().durability() == ownDurability()
                && !workload.kind().killsBroker();
    }

    @Override
    public BrokerSetup brokers() {
        return thalweg;
    }

    @Override
    public int clientPort() {
        return ThalwegSystem.KAFKA;
    }

    @Override
    public List<String> load(Site site) {
        return client.load(site);
    }
}

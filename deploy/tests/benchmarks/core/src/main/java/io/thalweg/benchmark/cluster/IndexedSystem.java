package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload;
import io.thalweg.benchmark.load.Workload.Kind;
import java.util.List;

/** Writes to topics with a key index, with the brokers and the load generator of the other system. */
public record IndexedSystem(ThalwegSystem brokers) implements SystemUnderTest {
    @Override
    public String title() {
        return "Key index";
    }

    @Override
    public List<String> notes() {
        return List.of("With the key index, the rate and the CPU time of writes include the wait until every replica"
                + " has indexed every record.");
    }

    @Override
    public Durability ownDurability() {
        return brokers.ownDurability();
    }

    @Override
    public boolean can(Workload workload) {
        return workload.kind() == Kind.INDEXED_PRODUCE;
    }

    @Override
    public Workload adapt(Workload workload) {
        return workload.kind() == Kind.UNINDEXED_PRODUCE
                ? new Workload(
                        Kind.INDEXED_PRODUCE,
                        workload.topic(),
                        workload.producer(),
                        workload.records(),
                        workload.span())
                : workload;
    }

    @Override
    public List<String> load(Site site) {
        return brokers.load(site);
    }
}

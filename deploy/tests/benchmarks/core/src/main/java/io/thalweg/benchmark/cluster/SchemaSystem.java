package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload;
import java.util.List;

/** Thalweg with a load generator that uses the schema registry. */
public final class SchemaSystem implements SystemUnderTest {

    private final ThalwegSystem brokers;
    private final boolean validates;

    private SchemaSystem(ThalwegSystem brokers, boolean validates) {
        this.brokers = brokers;
        this.validates = validates;
    }

    /** Writes to topics that validate the schema ids of values, on the brokers of the other system. */
    public static SchemaSystem validating(ThalwegSystem plain) {
        return new SchemaSystem(plain, true);
    }

    /** Fills the registry of its own brokers before one of them is killed. */
    public static SchemaSystem withFullRegistry() {
        return new SchemaSystem(new ThalwegSystem(), false);
    }

    @Override
    public String title() {
        return validates ? "Id validation" : "Full registry";
    }

    @Override
    public List<String> notes() {
        return List.of(
                validates
                        ? "With id validation, all values have the same schema id."
                        : "The full registry is filled with about 100,000 small Avro schemas, immediately before the load starts.");
    }

    @Override
    public Durability ownDurability() {
        return brokers.ownDurability();
    }

    @Override
    public boolean can(Workload workload) {
        Workload.Kind kind = workload.kind();
        return validates
                ? kind == Workload.Kind.PRODUCE
                : kind == Workload.Kind.KILL_LEADER || kind == Workload.Kind.KILL_CONTROLLER;
    }

    @Override
    public BrokerSetup brokers() {
        return brokers;
    }

    @Override
    public List<String> load(Site site) {
        String classPath = Variant.DEFAULT.loadClassPath(site);
        return List.of("-cp", classPath, "io.thalweg.benchmark.thalweg.SchemaLoad", validates ? "validate" : "fill");
    }
}

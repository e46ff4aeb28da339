package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Thalweg with credentials for the bucket that the load generator serves. It runs only scenarios of tiered storage. */
public final class TieredSystem implements SystemUnderTest, BrokerSetup {

    private final ThalwegSystem plain;
    private final Workload.Kind kind;

    private TieredSystem(String title, Workload.Kind kind, List<String> jvmOptions) {
        this.plain = new ThalwegSystem(title, new Variant(null, Map.of(), jvmOptions));
        this.kind = kind;
    }

    public static TieredSystem withDefaults() {
        return new TieredSystem("Tiered", Workload.Kind.TIER_TRANSFER, List.of());
    }

    /** Small segments and frequent passes yield thousands of segments within a minute. */
    public static TieredSystem withSmallSegments() {
        return new TieredSystem(
                "Tiered, 16 KiB segments",
                Workload.Kind.TIER_SEGMENTS,
                List.of("-Dthalweg.tier.segment.bytes=16384", "-Dthalweg.tier.pass.millis=20"));
    }

    @Override
    public String title() {
        return plain.title();
    }

    @Override
    public List<String> notes() {
        return List.of("The bucket is a minimal S3 server without TLS in the load generator, on the brokers' disk.");
    }

    @Override
    public Durability ownDurability() {
        return plain.ownDurability();
    }

    @Override
    public boolean can(Workload workload) {
        return workload.kind() == kind;
    }

    @Override
    public BrokerSetup brokers() {
        return this;
    }

    @Override
    public int portsPerBroker() {
        return plain.portsPerBroker();
    }

    @Override
    public void prepare(Site site, Ports ports) throws IOException {
        plain.prepare(site, ports);
    }

    @Override
    public List<String> broker(Site site, int id) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "AWS_ACCESS_KEY_ID=benchmark",
                "AWS_SECRET_ACCESS_KEY=benchmark",
                "AWS_EC2_METADATA_DISABLED=true"));
        command.addAll(plain.broker(site, id));
        return command;
    }

    @Override
    public List<String> load(Site site) {
        return plain.load(site);
    }
}

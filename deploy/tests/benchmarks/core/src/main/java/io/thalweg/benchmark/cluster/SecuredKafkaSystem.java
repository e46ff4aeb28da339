package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Kafka with mutual TLS on every connection, and the same kind of certificates as {@link SecuredSystem}. */
public record SecuredKafkaSystem(KafkaSystem plain) implements SystemUnderTest, BrokerSetup {
    @Override
    public String title() {
        return "Kafka with TLS";
    }

    @Override
    public List<String> notes() {
        return List.of("With TLS, Kafka uses the JDK's implementation, and checks no ACLs.");
    }

    @Override
    public Durability ownDurability() {
        return plain.ownDurability();
    }

    @Override
    public boolean can(Workload workload) {
        return !workload.kind().isLoop() && !workload.kind().needsKeyIndex();
    }

    @Override
    public Optional<String> obstacle(Workload workload) {
        return plain.obstacle(workload);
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
    public void prepare(Site site, Ports ports) throws IOException, InterruptedException {
        Path keys = SecuredSystem.createCertificates(site);
        for (String name : List.of("broker", "load")) {
            Files.writeString(
                    keys.resolve(name + ".pem"),
                    Files.readString(keys.resolve(name + ".key")) + Files.readString(keys.resolve(name + ".crt")));
        }
        plain.prepare(site, ports);
        for (int id = 1; id <= Site.BROKERS; id++) {
            Path config = KafkaSystem.config(site, id);
            List<String> lines = new ArrayList<>(Files.readAllLines(config));
            lines.replaceAll(line -> line.replace("PLAINTEXT", "SSL"));
            lines.addAll(List.of("inter.broker.listener.name=SSL", "ssl.client.auth=required"));
            lines.addAll(stores(site, "broker"));
            Files.write(config, lines);
        }
    }

    private static List<String> stores(Site site, String name) {
        Path keys = SecuredSystem.keys(site);
        return List.of(
                "ssl.keystore.type=PEM",
                "ssl.keystore.location=" + keys.resolve(name + ".pem"),
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + keys.resolve("ca.crt"));
    }

    @Override
    public List<String> broker(Site site, int id) {
        return plain.broker(site, id);
    }

    @Override
    public List<String> load(Site site) {
        List<String> program = new ArrayList<>(plain.load(site));
        program.add("security.protocol=SSL");
        program.addAll(stores(site, "load"));
        return program;
    }
}

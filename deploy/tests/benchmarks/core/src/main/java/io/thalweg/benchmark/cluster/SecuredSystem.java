package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Thalweg with TLS and enforced rules. As the rival of {@link ThalwegSystem} it shows what security costs. */
public final class SecuredSystem implements SystemUnderTest, BrokerSetup {
    private final ThalwegSystem plain = new ThalwegSystem();

    @Override
    public String title() {
        return "Thalweg with TLS";
    }

    @Override
    public List<String> notes() {
        return List.of(
                "With TLS, Thalweg also enforces ACLs. Its brokers use BoringSSL, and its client the JDK's TLS.");
    }

    @Override
    public Durability ownDurability() {
        return plain.ownDurability();
    }

    /** The ACLs of its load generator cover only topics. */
    @Override
    public boolean can(Workload workload) {
        return !workload.kind().isLoop();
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
        Path keys = createCertificates(site);
        thalweg(site, "access create-secret admin.secret");
        plain.configure(
                site,
                ports,
                id -> Map.of(
                        "tls.certificate", keys.resolve("broker.crt").toString(),
                        "tls.key", keys.resolve("broker.key").toString(),
                        "tls.authorities", keys.resolve("ca.crt").toString(),
                        "admin.secret.file", keys.resolve("admin.secret").toString()));
    }

    /** Creates a CA, and certificates for the brokers and the load generator. Returns their directory. */
    static Path createCertificates(Site site) throws IOException, InterruptedException {
        Path keys = Files.createDirectories(keys(site));
        thalweg(site, "cert create ca --dir .");
        thalweg(site, "cert create broker broker --host 127.0.0.1 --dir .");
        thalweg(site, "cert create client load --dir .");
        return keys;
    }

    /** Runs a command in the folder of the keys. */
    private static void thalweg(Site site, String words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(site.home().resolve("deploy/bin/thalweg").toString()));
        command.addAll(List.of(words.split(" ")));
        Process process = new ProcessBuilder(command)
                .directory(keys(site).toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("thalweg " + words + " failed: " + output);
        }
    }

    @Override
    public List<String> broker(Site site, int id) {
        return plain.broker(site, id);
    }

    @Override
    public List<String> load(Site site) {
        return List.of(
                "-cp",
                Variant.DEFAULT.loadClassPath(site),
                "io.thalweg.benchmark.thalweg.SecuredLoad",
                keys(site).toString());
    }

    static Path keys(Site site) {
        return site.folder().resolve("keys").toAbsolutePath();
    }
}

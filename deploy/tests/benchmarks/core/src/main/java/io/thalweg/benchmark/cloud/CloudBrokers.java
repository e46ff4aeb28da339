package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.cluster.BrokerSetup;
import io.thalweg.benchmark.cluster.Ports;
import io.thalweg.benchmark.cluster.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Gives each broker of a system its own volume, a memory limit, and a second listener behind a delayed link. */
final class CloudBrokers implements BrokerSetup {
    private final BrokerSetup plain;
    private final Path bed;
    private final DelayedLink link;
    private final List<String> distant = new ArrayList<>();

    /** @param bed the directory of the volumes */
    CloudBrokers(BrokerSetup plain, Path bed, DelayedLink link) {
        this.plain = plain;
        this.bed = bed;
        this.link = link;
    }

    Volume volume(int id) {
        return new Volume(bed.resolve(Integer.toString(id)));
    }

    void throttle(boolean on) throws IOException {
        for (int id = 1; id <= Site.BROKERS; id++) {
            volume(id).throttle(on);
        }
    }

    String distantBootstrap() {
        return String.join(",", distant);
    }

    @Override
    public int portsPerBroker() {
        return plain.portsPerBroker() + 1;
    }

    @Override
    public void prepare(Site site, Ports ports) throws IOException, InterruptedException {
        for (int id = 1; id <= Site.BROKERS; id++) {
            Files.createDirectories(site.folder());
            Files.createSymbolicLink(site.broker(id), volume(id).disk());
            // The log outlives the volume.
            Files.createSymbolicLink(
                    site.broker(id).resolve("server.log"), site.folder().resolve("broker-" + id + ".log"));
        }
        plain.prepare(site, ports);
        for (int id = 1; id <= Site.BROKERS; id++) {
            String advertised = "127.0.0.1:" + link.forward(ports.number(id, plain.portsPerBroker()));
            plain.addListener(site, id, ports.address(id, plain.portsPerBroker()), advertised);
            distant.add(advertised);
        }
    }

    @Override
    public List<String> broker(Site site, int id) {
        return Stream.concat(
                        Stream.of(volume(id).directory().resolve("run").toString()), plain.broker(site, id).stream())
                .toList();
    }
}

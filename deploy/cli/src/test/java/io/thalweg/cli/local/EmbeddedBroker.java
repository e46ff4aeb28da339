package io.thalweg.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.BrokerNode;
import io.thalweg.broker.app.StartRefusal;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.net.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A cluster of one broker in this process, for tests whose subject is not the launcher. */
public final class EmbeddedBroker implements AutoCloseable {

    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private final String bootstrap;
    private final BrokerNode node;

    /** @param secure with the files of {@code local up --secure} */
    public EmbeddedBroker(Path folder, boolean secure) {
        this(folder, secure, Map.of());
    }

    /** With further settings. */
    public EmbeddedBroker(Path folder, boolean secure, Map<String, String> more) {
        var layout = new LocalLayout(folder);
        List<Integer> ports = FreePorts.find(3);
        bootstrap = "127.0.0.1:" + ports.get(0);
        Map<String, String> settings = new HashMap<>(more);
        settings.putIfAbsent("cluster.id", UUID.randomUUID().toString());
        settings.put("broker.id", "1");
        settings.put("data.dir", layout.dataFolder(1).toString());
        settings.put("metadata.voters", "1@127.0.0.1:" + ports.get(1) + ":" + ports.get(2));
        settings.put("listener.client.bind", bootstrap);
        settings.put("listener.peer.bind", "127.0.0.1:" + ports.get(1));
        settings.put("listener.raft.bind", "127.0.0.1:" + ports.get(2));
        settings.putIfAbsent("http.bind", "127.0.0.1:0");
        // Tests count on offsets, and a broker that was fenced in a stall takes one in each partition.
        settings.put("session.timeout", "60s");
        if (secure) {
            new LocalSecurity(layout).prepare(bootstrap);
            Path files = layout.securityFolder();
            settings.put("tls.certificate", files.resolve("broker.crt").toString());
            settings.put("tls.key", files.resolve("broker.key").toString());
            settings.put("tls.authorities", files.resolve("ca.crt").toString());
            settings.put("admin.secret.file", files.resolve("admin.secret").toString());
        }
        try {
            node = BrokerNode.start(ServerSettings.of(settings), faults::add);
        } catch (StartRefusal | SettingsException e) {
            throw new IllegalStateException(e);
        }
        node.ready().orTimeout(5, TimeUnit.MINUTES).join();
    }

    public String bootstrap() {
        return bootstrap;
    }

    @Override
    public void close() {
        List<Throwable> whileServing = List.copyOf(faults);
        node.kill();
        assertThat(whileServing).isEmpty();
    }
}

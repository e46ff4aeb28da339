package io.thalweg.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.BrokerNode;
import io.thalweg.broker.app.StartRefusal;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.net.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Brokers in this process, on free ports, with the directories {@code broker-N/data} of a local cluster. */
public final class EmbeddedCluster implements AutoCloseable {
    private static final List<String> LISTENERS = List.of("client", "peer", "raft");

    private final LocalLayout layout;
    private final int brokers;
    private final boolean secure;
    private final Map<String, String> common;
    private final List<Integer> ports;
    private final List<BrokerNode> nodes = new ArrayList<>();
    private final List<Throwable> faults = new CopyOnWriteArrayList<>();

    /**
     * Starts no broker.
     *
     * @param secure with the files of {@code local up --secure}
     * @param common the settings of all brokers, including {@code cluster.id}
     */
    public EmbeddedCluster(Path directory, int brokers, boolean secure, Map<String, String> common) {
        this.layout = new LocalLayout(directory);
        this.brokers = brokers;
        this.secure = secure;
        this.common = common;
        this.ports = FreePorts.find(brokers * LISTENERS.size());
        if (secure) {
            new LocalSecurity(layout).prepare(bootstrap());
        }
    }

    /** Returns when all brokers are ready. */
    public void start(Map<String, String> more) throws StartRefusal, SettingsException {
        for (int id = 1; id <= brokers; id++) {
            Map<String, String> settings = settings(id);
            settings.putAll(more);
            nodes.add(BrokerNode.start(ServerSettings.of(settings), faults::add));
        }
        nodes.forEach(node -> node.ready().orTimeout(3, TimeUnit.MINUTES).join());
    }

    public Map<String, String> settings(int id) {
        Map<String, String> settings = new HashMap<>(common);
        settings.put("broker.id", String.valueOf(id));
        settings.put("data.dir", layout.dataFolder(id).toString());
        settings.put("metadata.voters", list(each -> each + "@" + address(each, "peer") + ":" + port(each, "raft")));
        LISTENERS.forEach(listener -> settings.put("listener." + listener + ".bind", address(id, listener)));
        settings.put("http.bind", "127.0.0.1:0");
        if (secure) {
            Path files = layout.securityFolder();
            settings.put("tls.certificate", files.resolve("broker.crt").toString());
            settings.put("tls.key", files.resolve("broker.key").toString());
            settings.put("tls.ca", authority().toString());
            settings.put("admin.secret.file", files.resolve("admin.secret").toString());
        }
        return settings;
    }

    public String bootstrap() {
        return list(id -> address(id, "client"));
    }

    /** The certificate of a secured cluster's CA. */
    public Path authority() {
        return layout.securityFolder().resolve("ca.crt");
    }

    /** The option with which a command connects as the administrator. */
    public String connection() {
        return secure ? "--profile=" + new LocalSecurity(layout).profile() : "--bootstrap=" + bootstrap();
    }

    private String list(IntFunction<String> entry) {
        return IntStream.rangeClosed(1, brokers).mapToObj(entry).collect(Collectors.joining(","));
    }

    private String address(int id, String listener) {
        return "127.0.0.1:" + port(id, listener);
    }

    private int port(int id, String listener) {
        return ports.get((id - 1) * LISTENERS.size() + LISTENERS.indexOf(listener));
    }

    @Override
    public void close() {
        List<Throwable> whileServing = List.copyOf(faults);
        nodes.forEach(BrokerNode::kill);
        assertThat(whileServing).isEmpty();
    }
}

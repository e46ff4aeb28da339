package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.config.ListenerSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No port is opened. */
final class ExposureTest {
    private static final String TLS = "tls.certificate=/c tls.key=/k tls.ca=/a admin.secret.file=/s";

    @TempDir
    private Path folder;

    private ServerSettings settings(String more) throws SettingsException {
        String all = "cluster.id=00112233-4455-6677-8899-aabbccddeeff broker.id=1 metadata.voters=1@127.0.0.1:7401:7402"
                + " listener.client.advertised=127.0.0.1:7400 " + more.replace("+tls", TLS);
        return ServerSettings.load(null, Map.of("THALWEG_DATA_DIR", folder + "/data"), List.of(all.split(" ", -1)));
    }

    @Test
    void shouldBindTheLoopbackAddressesThatItAdvertises() throws SettingsException {
        var listeners = settings("metadata.voters=1@127.0.0.2:7401:7402").listeners();

        assertThat(List.of(listeners.client(), listeners.peer(), listeners.raft(), listeners.http()))
                .map(listener -> listener.bind().toString())
                .containsExactly("127.0.0.1:7400", "127.0.0.2:7401", "127.0.0.2:7402", "127.0.0.1:7480");
    }

    @ParameterizedTest
    @CsvSource({"insecure=true, false", "+tls, true"})
    void shouldBindAllAddressesIfSecuredOrInsecure(String more, boolean needsCredential) throws Exception {
        ServerSettings settings = settings(more);

        Exposure.requireNone(settings);
        assertThat(settings.listeners().beyondLoopback())
                .map(ListenerSettings::name)
                .containsExactly("client", "peer", "raft", "http");
        assertThat(settings.alwaysNeedsCredential()).isEqualTo(needsCredential);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listener.client.advertised=b1.test:7400                    | listener.client.bind
            metadata.voters=1@b1.test:7401:7402                        | listener.raft.bind
            broker.id=2 listener.peer.advertised=b2.test:7401          | listener.peer.bind
            listener.external.bind=b1.test:7403                        | listener.external.bind
            listener.kafka.bind=b1.test:9092                           | listener.kafka.bind
            listener.kafka.lan.bind=b1.test:9093                       | listener.kafka.lan.bind
            listener.registry.bind=b1.test:8081                        | listener.registry.bind
            listener.rest.bind=b1.test:8082                            | listener.rest.bind
            http.bind=b1.test:7480                                     | http.bind
            +tls tls.mode=preferred listener.client.bind=b1.test:7400  | listener.client.bind
            """)
    void shouldRefuseToServeOtherHostsAndChangeNothing(String more, String key) throws SettingsException {
        ServerSettings settings = settings(more);

        assertThatThrownBy(() -> BrokerNode.start(settings, _ -> {}).close())
                .isInstanceOfSatisfying(StartRefusal.class, refusal -> {
                    assertThat(refusal.why()).contains(key);
                    assertThat(refusal.remedy()).contains("insecure = true");
                });
        assertThat(folder).isEmptyDirectory();
    }
}

package io.thalweg.broker.app.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.metadata.model.access.AccessMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** With settings that bind every address; no port is opened. */
final class InsecureWarningTest {

    private final List<String> log = new ArrayList<>();

    private InsecureWarning warning(String more) throws SettingsException {
        String all = "cluster.id=00112233-4455-6677-8899-aabbccddeeff broker.id=1 data.dir=/data"
                + " metadata.voters=1@b1:7401:7402 listener.client.advertised=b1:7400 " + more;
        return new InsecureWarning(ServerSettings.load(null, Map.of(), List.of(all.split(" ", -1))), log::add);
    }

    @Test
    void shouldWarnOnceAndThenByTheClock() throws SettingsException {
        InsecureWarning warning = warning("tls.certificate=/c tls.key=/k tls.ca=/a admin.secret.file=/s");

        warning.onMode(AccessMode.OPEN);
        warning.onMode(AccessMode.OPEN);
        warning.repeat();

        assertThat(log).hasSize(2).allMatch(line -> line.contains("insecure = true"));
    }

    @Test
    void shouldWarnWhenOnlyTheKafkaPortCanBeReached() throws SettingsException {
        String loopback =
                "listener.client.bind=127.0.0.1:1 listener.peer.bind=127.0.0.1:7401 listener.raft.bind=127.0.0.1:7402";
        warning(loopback).onMode(AccessMode.OPEN);
        assertThat(log).isEmpty();

        warning(loopback + " listener.kafka.bind=*:2 listener.kafka.advertised=b1:2")
                .onMode(AccessMode.OPEN);

        assertThat(log).hasSize(1);
    }

    @Test
    void shouldBeSilentWhenItIsMeant() throws SettingsException {
        warning("insecure=true").onMode(AccessMode.OPEN);

        assertThat(log).isEmpty();
    }

    @Test
    void shouldWarnWhenASecuredBrokerLeavesEnforce() throws SettingsException {
        InsecureWarning warning = warning("tls.certificate=/c tls.key=/k tls.authorities=/a admin.secret.file=/s");
        warning.onMode(AccessMode.ENFORCE);
        assertThat(warning.isActive()).isFalse();

        warning.onMode(AccessMode.OBSERVE);

        assertThat(log).singleElement().asString().contains("thalweg access enforce");
    }
}

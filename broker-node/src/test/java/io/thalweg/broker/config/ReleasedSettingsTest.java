package io.thalweg.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Configuration files of released builds go on working: every key is still there, and means the same when left out. */
final class ReleasedSettingsTest {
    private static final Map<String, String> RELEASED = Map.ofEntries(
            Map.entry("cluster.id", "must be set"),
            Map.entry("broker.id", "must be set"),
            Map.entry("broker.rack", ""),
            Map.entry("data.dir", "must be set"),
            Map.entry("metadata.voters", "must be set"),
            Map.entry("listener.client.bind", "0.0.0.0:7400"),
            Map.entry("listener.client.advertised", ""),
            Map.entry("listener.client.connections", "5000"),
            Map.entry("listener.peer.bind", "0.0.0.0:7401"),
            Map.entry("listener.peer.advertised", ""),
            Map.entry("listener.peer.connections", "1000"),
            Map.entry("listener.raft.bind", "0.0.0.0:7402"),
            Map.entry("http.bind", "0.0.0.0:7480"),
            Map.entry("session.timeout", "6s"),
            Map.entry("metadata.election.timeout", "600ms"),
            Map.entry("replication.bulk.bytes.per.second", "0"),
            Map.entry("shutdown.timeout", "285s"));

    @Test
    void shouldKeepEveryReleasedKeyAndItsDefault() {
        Map<String, String> present = SettingCatalogue.ALL.stream()
                .collect(Collectors.toMap(
                        Setting::key,
                        setting -> setting.defaultValue() == null ? "must be set" : setting.defaultValue()));

        assertThat(present).containsAllEntriesOf(RELEASED);
    }
}

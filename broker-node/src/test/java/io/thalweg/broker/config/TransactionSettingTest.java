package io.thalweg.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionSettingTest {
    private static final String KEY = "transaction.max.timeout.ms";

    @Test
    void shouldReadTheMaximumTimeout(@TempDir Path directory) throws SettingsException {
        assertThat(read(directory, Map.of())).isEqualTo(TransactionLimits.DEFAULT_MAX_TIMEOUT_MILLIS);
        assertThat(read(directory, Map.of(KEY, "900000"))).isEqualTo(900_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"999", "604800001", "99999999999", "-1", "15m"})
    void shouldRefuseAValueOutOfRange(String value, @TempDir Path directory) {
        assertThatThrownBy(() -> read(directory, Map.of(KEY, value)))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining(KEY);
    }

    private static int read(Path directory, Map<String, String> further) throws SettingsException {
        Map<String, String> values = new HashMap<>(further);
        values.put("cluster.id", "00000000-0000-0000-0000-000000000001");
        values.put("broker.id", "1");
        values.put("data.dir", directory.toString());
        values.put("metadata.voters", "1@127.0.0.1:7401:7402");
        values.put("listener.client.advertised", "127.0.0.1:7400");
        return ServerSettings.of(values).node().transactionMaxTimeoutMillis();
    }
}

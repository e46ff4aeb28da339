package io.thalweg.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.AccessStatus;
import io.thalweg.client.api.access.BrokerSecurity;
import io.thalweg.client.api.access.BrokerSecurity.TlsMode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessViewTest {
    @ParameterizedTest
    @CsvSource({
        "OFF, OFF, optional",
        "OPTIONAL, OFF, optional",
        "OPTIONAL, OPTIONAL, preferred",
        "PREFERRED, OPTIONAL, preferred",
        "PREFERRED, PREFERRED, required",
        "REQUIRED, PREFERRED, required",
        "REQUIRED, UNKNOWN, required"
    })
    void shouldAdviseATlsModeWithWhichAllBrokersCanCommunicate(TlsMode first, TlsMode second, String next) {
        var status = new AccessStatus(
                AccessMode.OPEN,
                2,
                List.of(broker(1, first), broker(2, second)),
                new AccessStatus.Counts(0, 0, 0, 0),
                List.of(),
                0,
                List.of());

        assertThat(AccessView.warnings(status)).isNotEmpty().allMatch(text -> text.contains("tls.mode = " + next));
    }

    private static BrokerSecurity broker(int id, TlsMode mode) {
        return new BrokerSecurity(id, true, mode, true, false, Map.of());
    }
}

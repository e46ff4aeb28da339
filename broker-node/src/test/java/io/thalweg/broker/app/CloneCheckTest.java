package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.metadata.model.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each letter is the host of a voter. No address responds. */
final class CloneCheckTest {
    @ParameterizedTest
    @CsvSource({
        "a b c, a b c, x y z, '', true",
        "a b c, a b c, x y c, '', true",
        "a, a, x, '', true",
        "a b c, a b c, x y z, x:7401, true",
        "a b c, a b c, x y z, b:7401, false",
        "a b c, a b c, x b c, '', false",
        "x y c, a b c, x y c, '', false",
        "a b c, x y z, x y z, '', false",
        "'', a, x, '', false"
    })
    void shouldRequireAConfirmationIfMostVotersMayHaveMoved(
            String stored, String previous, String configured, String movedFrom, boolean refused, @TempDir Path data)
            throws SettingsException {
        Map<String, String> values = TestCluster.unstarted(data, 3).settings(1);
        if (!movedFrom.isEmpty()) {
            values.put("metadata.moved.from", movedFrom);
        }
        var check = new CloneCheck(
                ServerSettings.of(values),
                address -> InProcessChannelBuilder.forName("absent").build());

        String remedy = "";
        try {
            check.run(voters(stored), voters(previous), voters(configured));
        } catch (StartRefusal refusal) {
            remedy = refusal.remedy();
        }

        assertThat(remedy).matches(refused ? ".* set metadata.moved.from=a:7401 .*" : "");
    }

    private static List<Endpoint> voters(String hosts) {
        return Stream.of(hosts.split(" "))
                .filter(host -> !host.isEmpty())
                .map(host -> new Endpoint(host, 7401))
                .toList();
    }
}

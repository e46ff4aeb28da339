package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Slow
@Timeout(180)
final class SingleBrokerCloneIT {
    @Test
    void shouldRunBesideTheOriginal(@TempDir Path directory) throws IOException {
        Path source = directory.resolve("original");
        Path target = directory.resolve("clone");
        try (TestCluster original = TestCluster.start(source, 1);
                TestCluster clone = TestCluster.unstarted(target, 1)) {
            original.stop(1);
            try (Stream<Path> files = Files.walk(source)) {
                for (Path file : files.toList()) {
                    Files.copy(file, target.resolve(source.relativize(file)));
                }
            }
            original.startAgain(1);

            clone.startAgain(1);
            new RawClient(clone.channel(1)).createTopic("staging", 1, 1, Map.of());
            new RawClient(original.channel(1)).createTopic("production", 1, 1, Map.of());

            clone.awaitServed("staging");
            original.awaitServed("production");
            assertThat(original.node(1).image().topic("staging")).isNull();
        }
    }
}

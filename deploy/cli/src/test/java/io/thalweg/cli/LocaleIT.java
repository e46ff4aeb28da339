package io.thalweg.cli;

import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output of a command does not depend on the machine's locale. */
@ReleaseOnly("checks an output format only")
final class LocaleIT {

    @Test
    void shouldPrintAsciiDigitsInAnArabicLocale(@TempDir Path home) throws IOException, InterruptedException {
        try (var cluster = new CopiedCluster(home.resolve("cluster"))) {
            CommandProcess.run(
                            home,
                            Map.of(),
                            List.of("-Duser.language=ar", "-Duser.country=EG"),
                            CopiedCluster.arguments(
                                    "topic create orders --partitions 2 --timeout 5m --profile", cluster.name()))
                    .ended(0, "2 partitions");
        }
    }
}

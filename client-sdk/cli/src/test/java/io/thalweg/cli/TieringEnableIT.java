package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TieringEnableIT {
    @Test
    void shouldEnableTieringOnlyWithALocationThatWorks(@TempDir Path home) throws IOException {
        try (CopiedCluster cluster = new CopiedCluster(home.resolve("cluster"))) {
            Shell shell = new Shell(home);
            shell.export("THALWEG_PROFILE", cluster.name());
            Files.createFile(home.resolve("file"));
            shell.ok("topic create local --config remote.storage.enable=false", "cluster tiering enable");

            shell.run("cluster tiering enable ~/file/tier").ended(4, "Broker 1 cannot use", "write test failed");
            shell.run("cluster tiering enable tier").ended(4, "absolute path");
            shell.ok("cluster tiering enable ~/tier", "enabled tiering to " + home.resolve("tier"), "true: local.");

            var again = shell.ok("cluster tiering enable ~/tier/ -o json").json();
            assertThat(again.get("changed").asBoolean()).isFalse();
            shell.run("cluster tiering enable ~/other").ended(4, "already enabled");
            assertThat(home.resolve("other")).doesNotExist();
        }
    }
}

package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.producer.Compression;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies that would show the records of a secured cluster to more readers. */
final class OpenTargetIT {

    @Test
    void shouldExposeRecordsOnlyOnRequest(@TempDir Path folder) {
        try (var secured = new CopiedCluster(folder.resolve("secured"));
                var open = CopiedCluster.open(folder.resolve("open"), Map.of())) {
            secured.run("topic create payroll --partitions 2").ended(0);
            secured.produce("payroll", 0, 4, Compression.NONE);
            Path whole = folder.resolve("whole");
            Path records = folder.resolve("records");
            secured.run("backup create", whole).ended(0);
            secured.run("backup create --without-access", records).ended(0);

            for (String options : new String[] {"", " --topic payroll", " --prefix old-", " --without-access"}) {
                open.run("backup restore" + options, whole).ended(4, "TARGET_NOT_SECURED", "--allow-open-target");
            }
            open.run("backup restore", records).ended(4, "the source enforces ACLs");
            CommandRun.of("mirror", "--from", secured.name(), "--to", open.name(), "--until-end")
                    .ended(4, "TARGET_NOT_SECURED");
            assertThat(open.client().copying().topics()).isEmpty();

            open.run("backup restore --allow-open-target", records).ended(0);
            assertThat(open.records("payroll", 0))
                    .isEqualTo(secured.records("payroll", 0))
                    .isNotEmpty();

            secured.run("acl deny intern --topic pay --prefix --operation read").ended(0);
            secured.run("backup restore --prefix old-", whole).ended(4, "intern", "old-payroll");
            secured.run("acl deny intern --topic old-payroll --operation read").ended(0);
            secured.run("backup restore --prefix old-", whole).ended(0);
        }
    }
}

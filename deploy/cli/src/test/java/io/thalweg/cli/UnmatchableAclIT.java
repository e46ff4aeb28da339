package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.ExportedAccess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An ACL that can match no name enters a cluster neither by a restore nor by the client. */
final class UnmatchableAclIT {

    @Test
    void shouldImportTheOtherRulesOfAnExportWithOneThatCanMatchNoTopic(@TempDir Path directory) throws Exception {
        try (var cluster = new CopiedCluster(directory)) {
            AccessRule valid = AccessRule.deny("bob", Operation.READ, Resource.topic("payroll.salaries"));
            AccessRule list = AccessRule.deny("bob", Operation.READ, Resource.topic("payroll,salaries"));
            AccessRule other = AccessRule.deny("bob", Operation.READ, Resource.topic("wages"));
            AccessAdmin access = cluster.client().access();
            Copying copying = cluster.client().copying();
            access.addRules(List.of(valid, other)).join();
            ExportedAccess exported = copying.exportAccess();
            access.removeRules(List.of(valid, other)).join();
            // As a release that stored such rules would have exported it.
            byte[] entries = new String(Base64.getDecoder().decode(exported.encoded()), StandardCharsets.ISO_8859_1)
                    .replace(valid.resource().name(), list.resource().name())
                    .getBytes(StandardCharsets.ISO_8859_1);
            var old = new ExportedAccess(exported.mode(), Base64.getEncoder().encodeToString(entries));

            copying.importAccess(old);

            assertThat(access.removeRules(List.of(list, other)).join()).containsExactly(other);
            assertThat(copying.skippedRules(old)).containsExactly(list);
            assertThatThrownBy(() -> access.addRules(List.of(list)).join()).hasMessageContaining("can match no topic");
        }
    }
}

package io.thalweg.cli.mirror.kafka;

import static io.thalweg.client.api.access.rule.Operation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.local.EmbeddedBroker;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.security.Profile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** ACLs that only the target can judge. It rejects the prefix {@code *} for groups. */
final class KafkaAccessIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String ALLOW = "ALLOW User:* * READ GROUP LITERAL *";

    @Test
    void shouldAllowNothingIfADenyIsRejectedAndReportARejectedAllow(@TempDir Path directory) {
        try (var broker = new EmbeddedBroker(directory, true);
                ThalwegClient target = ThalwegClient.builder()
                        .profile(Profile.read(directory.resolve("security/admin.properties")))
                        .bootstrap(broker.bootstrap())
                        .connectTimeout(PATIENCE)
                        .requestTimeout(PATIENCE)
                        .connect()) {
            List<String> notes = new ArrayList<>();
            KafkaAcls denying = KafkaAclsTest.translate(ALLOW, "DENY User:app * READ GROUP PREFIXED *");

            assertThatThrownBy(() -> KafkaAccess.copy(denying, target, notes::add))
                    .isInstanceOf(CommandFailure.class)
                    .hasMessageContaining("no allow ACL was copied");
            assertThat(target.access().listRules().join()).isEmpty();

            KafkaAccess.copy(
                    KafkaAclsTest.translate(ALLOW, "ALLOW User:app * READ GROUP PREFIXED *"), target, notes::add);
            assertThat(target.access().listRules().join())
                    .containsExactly(AccessRule.allow("*", READ, Resource.group("*")));
            assertThat(notes).singleElement().asString().startsWith("not copied: ");

            KafkaAccess.copy(KafkaAclsTest.translate(), target, notes::add);
            assertThat(notes).last().asString().contains("exists in the target, but not in Kafka");
        }
    }
}

package io.thalweg.cli.mirror.kafka;

import static io.thalweg.client.api.access.rule.Operation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.local.EmbeddedBroker;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.security.Profile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ACLs that only the target can judge. It rejects the prefix {@code *} for groups. */
final class KafkaAccessIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String ALLOW = "ALLOW User:* * READ GROUP LITERAL *";

    @Test
    void shouldAllowNothingIfADenyIsRejectedAndReportARejectedAllow(@TempDir Path directory) {
        try (var broker = new EmbeddedBroker(directory, true);
                ThalwegClient target = connect(directory, broker)) {
            List<String> notes = new ArrayList<>();
            KafkaAcls denying = translate(ALLOW, "DENY User:app * READ GROUP PREFIXED *");

            assertThatThrownBy(() -> KafkaAccess.copy(denying, target, notes::add))
                    .isInstanceOf(CommandFailure.class)
                    .hasMessageContaining("no allow ACL was copied");
            assertThat(target.access().listRules().join()).isEmpty();

            KafkaAccess.copy(translate(ALLOW, "ALLOW User:app * READ GROUP PREFIXED *"), target, notes::add);
            assertThat(target.access().listRules().join())
                    .containsExactly(AccessRule.allow("*", READ, Resource.group("*")));
            assertThat(notes).singleElement().asString().startsWith("not copied: ");

            KafkaAccess.copy(translate(), target, notes::add);
            assertThat(notes).last().asString().contains("exists in the target, but not in Kafka");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cn, false, ALLOW *; DENY ANONYMOUS; DENY CN=intern; DENY intern, 2",
        "dn, true, ALLOW *; ALLOW ANONYMOUS; ALLOW CN=app; DENY ANONYMOUS; DENY CN=intern, 0"
    })
    void shouldCopyTheAclsOfSubjectsAndAnonymousClientsAsFarAsTheTargetHasSuchClients(
            String tlsUser, String anonymous, String expected, int ineffective, @TempDir Path directory) {
        Map<String, String> settings = Map.of(
                "tls.user", tlsUser, "listener.kafka.bind", "127.0.0.1:0", "listener.kafka.allow.anonymous", anonymous);
        try (var broker = new EmbeddedBroker(directory, true, settings);
                ThalwegClient target = connect(directory, broker)) {
            List<String> notes = new ArrayList<>();

            KafkaAccess.checkAndCopy(
                    bindings(
                            ALLOW,
                            "ALLOW User:CN=app * READ TOPIC LITERAL orders",
                            "ALLOW User:ANONYMOUS * READ TOPIC LITERAL orders",
                            "DENY User:CN=intern * READ GROUP LITERAL payroll",
                            "DENY User:ANONYMOUS * READ GROUP LITERAL payroll"),
                    target,
                    "omit it",
                    notes::add);

            assertThat(target.access().listRules().join())
                    .map(rule -> rule.permission() + " " + rule.user())
                    .containsExactlyInAnyOrder(expected.split("; ", -1));
            assertThat(notes).filteredOn(note -> note.contains("has no effect")).hasSize(ineffective);
            assertThat(notes).noneMatch(note -> note.contains("create these users") && note.contains("ANONYMOUS"));
        }
    }

    @Test
    void shouldDenyTheCommonNameAlthoughAUserHasTheWholeSubjectAsItsName(@TempDir Path directory) {
        try (var broker = new EmbeddedBroker(directory, true);
                ThalwegClient target = connect(directory, broker)) {
            target.access().createUser(NewUser.named("CN=intern")).join();

            KafkaAccess.checkAndCopy(
                    bindings(ALLOW, "DENY User:CN=intern * READ TOPIC LITERAL payroll"), target, "omit it", note -> {});

            assertThat(target.access().listRules("intern").join()).hasSize(1);
        }
    }

    private static ThalwegClient connect(Path directory, EmbeddedBroker broker) {
        return ThalwegClient.builder()
                .profile(Profile.read(directory.resolve("security/admin.properties")))
                .bootstrap(broker.bootstrap())
                .connectTimeout(PATIENCE)
                .requestTimeout(PATIENCE)
                .connect();
    }

    private static KafkaAcls translate(String... lines) {
        return new KafkaAcls(bindings(lines), Set.of());
    }

    private static List<AclBinding> bindings(String... lines) {
        return Stream.of(lines)
                .map(line -> List.of(line.split(" ", -1)))
                .map(words -> new AclBinding(
                        new ResourcePattern(
                                ResourceType.valueOf(words.get(4)), words.get(6), PatternType.valueOf(words.get(5))),
                        new AccessControlEntry(
                                words.get(1),
                                words.get(2),
                                AclOperation.valueOf(words.get(3)),
                                AclPermissionType.valueOf(words.get(0)))))
                .toList();
    }
}

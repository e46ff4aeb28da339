package io.thalweg.cli.mirror.kafka;

import static io.thalweg.client.api.access.rule.Operation.ALTER;
import static io.thalweg.client.api.access.rule.Operation.ALTER_CONFIGS;
import static io.thalweg.client.api.access.rule.Operation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.Resource;
import java.util.List;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KafkaAclsTest {

    @Test
    void shouldTranslateEquivalentAclsWithoutANote() {
        KafkaAcls acls = translate(
                "ALLOW User:app * READ TOPIC PREFIXED shop.",
                "ALLOW User:* * READ GROUP LITERAL *",
                "DENY User:app * ALTER_CONFIGS GROUP LITERAL mail",
                "DENY User:app * ALTER CLUSTER LITERAL kafka-cluster",
                "DENY User:ops * ALTER CLUSTER PREFIXED kafka");

        assertThat(acls.rules(Permission.ALLOW))
                .containsExactlyInAnyOrder(
                        AccessRule.allow("app", READ, Resource.topicPrefix("shop.")),
                        AccessRule.allow("*", READ, Resource.group("*")));
        assertThat(acls.rules(Permission.DENY))
                .containsExactlyInAnyOrder(
                        AccessRule.deny("app", ALTER_CONFIGS, Resource.group("mail")),
                        AccessRule.deny("app", ALTER, Resource.cluster()),
                        AccessRule.deny("ops", ALTER, Resource.cluster()));
        assertThat(acls.notes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALLOW User:app 192.0.2.1 READ TOPIC LITERAL orders",
                "ALLOW Group:staff * READ TOPIC LITERAL orders",
                "ALLOW User:CN=app,O=Shop * READ TOPIC LITERAL orders",
                "ALLOW User:ANONYMOUS * READ TOPIC LITERAL orders",
                "ALLOW User:admin * READ TOPIC LITERAL orders",
                "ALLOW User:app * READ TOPIC PREFIXED *",
                "ALLOW User:app * READ TOPIC LITERAL pay*",
                "ALLOW User:app * ALTER CLUSTER LITERAL another",
                "ALLOW User:app * DESCRIBE_CONFIGS TRANSACTIONAL_ID LITERAL billing",
                "DENY User:app * CLUSTER_ACTION CLUSTER LITERAL kafka-cluster",
                "DENY User:app * DESCRIBE DELEGATION_TOKEN LITERAL *"
            })
    void shouldReportWhatItOmits(String acl) {
        KafkaAcls acls = translate(acl);

        assertThat(acls.rules(Permission.ALLOW)).isEmpty();
        assertThat(acls.rules(Permission.DENY)).isEmpty();
        assertThat(acls.notes()).singleElement().asString().startsWith("not copied: ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "User:app 192.0.2.1 | app",
                "User:* 192.0.2.1 | *",
                "Group:interns * | *",
                "User:CN=app,O=Shop * | app",
                "User:O=Shop,cn=app+OU=x * | app"
            })
    void shouldBroadenADenyWithoutAnEquivalent(String principalAndHost, String deniedUser) {
        KafkaAcls acls = translate(
                "ALLOW User:* * READ TOPIC LITERAL *", "DENY " + principalAndHost + " READ TOPIC LITERAL payroll");

        assertThat(acls.rules(Permission.DENY)).contains(AccessRule.deny(deniedUser, READ, Resource.topic("payroll")));
        assertThat(acls.notes()).singleElement().asString().startsWith("broadened: ");
    }

    @Test
    void shouldCopyNothingIfADenyIsNotUnderstood() {
        assertThatThrownBy(() ->
                        translate("ALLOW User:* * READ TOPIC LITERAL *", "DENY User:app * READ TOPIC UNKNOWN orders"))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("no ACL was copied");
    }

    /** Each line has permission, principal, host, operation, resource type, pattern type and name. */
    static KafkaAcls translate(String... lines) {
        return new KafkaAcls(bindings(lines), Set.of());
    }

    static List<AclBinding> bindings(String... lines) {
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

package io.thalweg.broker.rpc.access;

import static io.thalweg.broker.rpc.access.AccessBroker.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authentication.Roles;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.codec.access.AccessWriter;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.AccessRule;
import io.thalweg.proto.v1.ChangeRulesRequest;
import io.thalweg.proto.v1.ExportAccessRequest;
import io.thalweg.proto.v1.ExportAccessResponse;
import io.thalweg.proto.v1.ListRulesRequest;
import io.thalweg.proto.v1.ListRulesResponse;
import io.thalweg.proto.v1.Permission;
import io.thalweg.proto.v1.TestAccessRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RoleAclsTest {
    private static final AccessRule OF_USER = AccessBroker.rules(0, 1).getRules(0);
    private static final AccessRule OF_ROLE =
            OF_USER.toBuilder().clearUser().setRole("alice").build();

    private final AccessBroker broker = new AccessBroker(FeatureLevel.SUPPORTED);

    private static String add(AccessBroker to, List<AccessRule> rules) {
        return to.outcome(
                ROOT,
                to.service::addRules,
                ChangeRulesRequest.newBuilder().addAllRules(rules).build());
    }

    private ListRulesResponse list(ListRulesRequest.Builder request) {
        return broker.answer(ROOT, broker.service::listRules, request.build());
    }

    @Test
    void shouldRejectADenyAWildcardAndAnAclForBoth() {
        assertThat(List.of(
                        OF_ROLE.toBuilder().setPermission(Permission.PERMISSION_DENY),
                        OF_ROLE.toBuilder().setRole("*"),
                        OF_ROLE.toBuilder().setRole("a\tb"),
                        OF_ROLE.toBuilder().setUser("bob"),
                        OF_ROLE.toBuilder().clearRole()))
                .map(rule -> add(broker, List.of(rule.build())))
                .containsOnly("INVALID_REQUEST");
    }

    @Test
    void shouldShowThemOnlyToProgramsThatKnowRoles() throws Exception {
        List<AccessRule> many = IntStream.range(1_000, 2_000)
                .mapToObj(n -> OF_ROLE.toBuilder().setRole("r" + n).build())
                .toList();
        add(broker, List.of(OF_USER, OF_ROLE));
        add(broker, many.subList(0, 500));
        add(broker, many.subList(500, 1_000));

        assertThat(list(ListRulesRequest.newBuilder()).getRulesList()).containsExactly(OF_USER);
        assertThat(list(ListRulesRequest.newBuilder().setRole("alice")).getRulesList())
                .containsExactly(OF_ROLE);
        var all = ListRulesRequest.newBuilder().setWithRoles(true);
        assertThat(list(all.setPage(list(all).getNextPage())).getRulesList()).containsExactly(many.get(999), OF_USER);
        var stored = ExportAccessResponse.parseFrom(AccessExport.entries(broker.access()));
        assertThat(stored.getRulesList()).containsExactly(OF_USER);
        assertThat(stored.getRoleRulesList()).hasSize(1_001).startsWith(OF_ROLE);
    }

    @Test
    void shouldKeepThemWhenAUserOfTheSameNameIsDeleted() {
        add(broker, List.of(OF_USER, OF_ROLE));
        assertThat(broker.audit).map(AuditEvent::resource).containsOnly("user:alice", "role:alice");

        broker.answer(ROOT, broker.service::deleteUser, AccessBroker.delete("alice"));

        var test = TestAccessRequest.newBuilder()
                .addRoles("alice")
                .setOperation(OF_ROLE.getOperation())
                .setResourceType(OF_ROLE.getResourceType())
                .setResourceName(OF_ROLE.getResourceName());
        assertThat(broker.answer(ROOT, broker.service::testAccess, test.build()).getRule())
                .isEqualTo(OF_ROLE);
    }

    @Test
    void shouldGiveNoLastingCredentialOrAclToARoleThatOwnsTheCluster() {
        var owner = AccessWriter.rule(ScriptedAccess.allowRole("root", Right.cluster(Operation.ALL)));
        assertThat(add(broker, List.of(owner))).isEqualTo("OK");
        var alice = new Principal("alice", CredentialKind.JWT, false, Principal.NEVER, new Roles(Set.of("root"), ""));

        assertThat(List.of(
                        broker.outcome(alice, broker.service::createToken, AccessBroker.token("alice", 1)),
                        broker.outcome(
                                alice,
                                broker.service::alterUser,
                                AccessBroker.newPassword("alice").build()),
                        broker.outcome(alice, broker.service::addRules, AccessBroker.rules(0, 1)),
                        broker.outcome(alice, broker.service::exportAccess, ExportAccessRequest.getDefaultInstance())))
                .containsOnly("FORBIDDEN");
    }
}

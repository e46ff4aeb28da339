package io.thalweg.broker.rpc.access;

import static io.thalweg.broker.rpc.access.AccessBroker.ROOT;
import static io.thalweg.metadata.model.access.Operation.CREATE;
import static io.thalweg.metadata.model.access.Operation.DELETE;
import static io.thalweg.metadata.model.access.Operation.DESCRIBE;
import static io.thalweg.metadata.model.access.Operation.READ;
import static io.thalweg.metadata.model.access.Operation.WRITE;
import static io.thalweg.metadata.model.access.PatternType.LITERAL;
import static io.thalweg.metadata.model.access.PatternType.PREFIXED;
import static io.thalweg.metadata.model.access.Permission.ALLOW;
import static io.thalweg.metadata.model.access.Permission.DENY;
import static io.thalweg.metadata.model.access.ResourceType.CLUSTER;
import static io.thalweg.metadata.model.access.ResourceType.GROUP;
import static io.thalweg.metadata.model.access.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authentication.Roles;
import io.thalweg.broker.security.authorization.Policy;
import io.thalweg.metadata.codec.access.AccessWriter;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.ChangeRulesRequest;
import io.thalweg.proto.v1.PermissionQuestion;
import io.thalweg.proto.v1.WhoAmIRequest;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OwnPermissionsTest {
    private final AccessBroker broker = new AccessBroker(FeatureLevel.SUPPORTED);

    @Test
    void shouldFindAResourceThatAnAclOfTheUserOfAllUsersOrOfARoleAllows() {
        add(
                new AccessRule("alice", TOPIC, LITERAL, "orders", READ, ALLOW),
                new AccessRule("*", GROUP, PREFIXED, "shared-", READ, ALLOW),
                new AccessRule("bob", TOPIC, LITERAL, "*", DELETE, ALLOW),
                new AccessRule("", TOPIC, PREFIXED, "pay-", CREATE, ALLOW, "payments"),
                new AccessRule("", TOPIC, PREFIXED, "shop-", WRITE, ALLOW, "shop"));

        assertThat(ask(
                        question(DESCRIBE, TOPIC, ""),
                        question(DESCRIBE, GROUP, ""),
                        question(CREATE, TOPIC, ""),
                        question(CREATE, TOPIC, "pay-new")))
                .containsExactly(true, true, true, true);
        assertThat(ask(
                        question(DELETE, TOPIC, ""),
                        question(WRITE, TOPIC, ""),
                        question(CREATE, TOPIC, "orders"),
                        question(CREATE, CLUSTER, "")))
                .containsExactly(false, false, false, false);
    }

    @Test
    void shouldFindNoResourceOnlyIfDenyAclsCoverAllThatIsAllowed() {
        add(
                new AccessRule("alice", TOPIC, PREFIXED, "pay-", READ, ALLOW),
                new AccessRule("alice", TOPIC, LITERAL, "pay-", READ, DENY),
                new AccessRule("alice", TOPIC, PREFIXED, "pay-", WRITE, ALLOW),
                new AccessRule("*", TOPIC, PREFIXED, "p", WRITE, DENY));

        assertThat(ask(question(READ, TOPIC, ""), question(WRITE, TOPIC, ""))).containsExactly(true, false);
    }

    @Test
    void shouldRejectTooManyQuestionsAndMeaninglessOnes() {
        for (List<PermissionQuestion> questions : List.of(
                Collections.nCopies(OwnPermissions.MAX_QUESTIONS + 1, question(READ, TOPIC, "t")),
                List.of(question(WRITE, GROUP, "g")),
                List.of(PermissionQuestion.getDefaultInstance()))) {
            var request = WhoAmIRequest.newBuilder().addAllQuestions(questions).build();

            assertThat(broker.outcome(ROOT, broker.service::whoAmI, request)).isEqualTo("INVALID_REQUEST");
        }
    }

    private void add(AccessRule... rules) {
        var request = ChangeRulesRequest.newBuilder();
        List.of(rules).forEach(rule -> request.addRules(AccessWriter.rule(rule)));
        broker.answer(ROOT, broker.service::addRules, request.build());
    }

    private List<Boolean> ask(PermissionQuestion... questions) {
        Set<String> roles = Set.of("payments");
        var alice = new Principal("alice", CredentialKind.JWT, false, Principal.NEVER, new Roles(roles, ""));
        var request =
                WhoAmIRequest.newBuilder().addAllQuestions(List.of(questions)).build();
        return OwnPermissions.describe(
                        alice, broker.access(), request, new Policy(broker.access()).grants("alice", roles)::allows)
                .getPermittedList();
    }

    private static PermissionQuestion question(Operation operation, ResourceType type, String name) {
        return PermissionQuestion.newBuilder()
                .setOperation(AccessWriter.operation(operation))
                .setResourceType(AccessWriter.resourceType(type))
                .setResourceName(name)
                .build();
    }
}

package io.thalweg.broker.rpc.access;

import static io.thalweg.broker.rpc.access.AccessBroker.ALICE;
import static io.thalweg.broker.rpc.access.AccessBroker.ROOT;
import static io.thalweg.broker.rpc.access.AccessBroker.alter;
import static io.thalweg.broker.rpc.access.AccessBroker.as;
import static io.thalweg.broker.rpc.access.AccessBroker.delete;
import static io.thalweg.broker.rpc.access.AccessBroker.newPassword;
import static io.thalweg.broker.rpc.access.AccessBroker.revoke;
import static io.thalweg.broker.rpc.access.AccessBroker.rules;
import static io.thalweg.broker.rpc.access.AccessBroker.token;
import static io.thalweg.broker.rpc.access.AccessBroker.user;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.thalweg.broker.rpc.ScriptedClient;
import io.thalweg.broker.security.audit.Actor;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.metadata.codec.access.AccessReader;
import io.thalweg.metadata.command.AccessChange;
import io.thalweg.metadata.model.access.User;
import io.thalweg.proto.v1.AccessChangeResponse;
import io.thalweg.proto.v1.ChangeRulesRequest;
import io.thalweg.proto.v1.ChangeRulesResponse;
import io.thalweg.proto.v1.DecidedBy;
import io.thalweg.proto.v1.ListRulesRequest;
import io.thalweg.proto.v1.ListRulesResponse;
import io.thalweg.proto.v1.ListUsersRequest;
import io.thalweg.proto.v1.Operation;
import io.thalweg.proto.v1.PatternType;
import io.thalweg.proto.v1.ResourceType;
import io.thalweg.proto.v1.RevokeTokenRequest;
import io.thalweg.proto.v1.ScramMechanism;
import io.thalweg.proto.v1.ScramVerifier;
import io.thalweg.proto.v1.TestAccessRequest;
import io.thalweg.proto.v1.UserInfo;
import io.thalweg.proto.v1.WhoAmIRequest;
import io.thalweg.proto.v1.WhoAmIResponse;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class AccessEndpointTest {

    private final AccessBroker broker = new AccessBroker();
    private final AccessEndpoint service = broker.service;

    @Test
    void shouldAnswerARetryAsUnchanged() {
        for (boolean first : List.of(true, false)) {
            assertThat(List.of(
                            broker.answer(ROOT, service::createUser, user("eve").build()),
                            broker.answer(ROOT, service::createToken, token("eve", 1)),
                            broker.answer(
                                    ROOT,
                                    service::alterUser,
                                    newPassword("alice").build()),
                            broker.answer(ROOT, service::deleteUser, delete("bob"))))
                    .map(AccessChangeResponse::getChanged)
                    .containsOnly(first);
        }
        assertThat(broker.audit).hasSize(4);
    }

    @Test
    void shouldKeepTheVerifierThatTheUserHasWhenTheChangeIsMade() {
        ByteString bytes = ByteString.copyFromUtf8("c".repeat(64));
        var second = alter("alice")
                .addKeepMechanisms(ScramMechanism.SCRAM_MECHANISM_SHA_256)
                .addVerifiers(ScramVerifier.newBuilder()
                        .setMechanism(ScramMechanism.SCRAM_MECHANISM_SHA_512)
                        .setIterations(4_096)
                        .setSalt(bytes)
                        .setStoredKey(bytes)
                        .setServerKey(bytes));

        var first = broker.begin(ROOT, service::alterUser, newPassword("alice").build());
        broker.answer(ROOT, service::alterUser, second.build());

        assertThat(broker.finish(first)).isEqualTo("OK");
        assertThat(Objects.requireNonNull(broker.access().user("alice")).verifiers())
                .map(verifier -> (char) verifier.salt().toByteArray()[0])
                .containsExactly('b', 'c');
    }

    @Test
    void shouldAuditEachNewRuleWithTheIndexOfItsCommand() {
        broker.answer(ROOT, service::addRules, rules(0, 1));
        broker.audit.clear();

        ChangeRulesResponse answer = broker.answer(ROOT, service::addRules, rules(0, 3));

        Actor root = new Actor("root", "password", "unknown");
        long index = broker.access().index();
        assertThat(answer.getChangedList()).isEqualTo(rules(1, 3).getRulesList());
        assertThat(broker.audit)
                .containsExactly(
                        AuditEvent.done(root, "AddRules", "user:alice", "allow read literal topic:t1", index),
                        AuditEvent.done(root, "AddRules", "user:alice", "allow read literal topic:t2", index));
    }

    @Test
    void shouldPlanAgainAfterAChangeThroughAnotherBroker() {
        broker.metadata.meanwhile.add(broker.command(new AccessChange.DeleteUser("alice")));

        broker.answer(ROOT, service::deleteUser, delete("bob"));

        assertThat(broker.access().users()).map(User::name).containsExactly("root");
    }

    @Test
    void shouldServeASuperUserWhileOthersFillTheirQueue() {
        for (int at = 0; at < ChangeQueue.MOST_WAITING; at++) {
            broker.begin(ALICE, service::createToken, token("", at));
        }
        ScriptedClient<?> oneMore = broker.begin(ALICE, service::revokeToken, revoke(1));

        broker.answer(ROOT, service::alterUser, alter("alice").setDisabled(true).build());

        assertThat(broker.finish(oneMore)).isEqualTo("OVERLOADED");
        assertThat(broker.access().tokens()).hasSizeLessThan(3);
        assertThat(broker.outcome(as("bob", CredentialKind.PASSWORD), service::createToken, token("", 999)))
                .isEqualTo("OK");
    }

    @Test
    void shouldDropAWaitingChangeWhoseCallerGaveUp() throws Exception {
        ScriptedClient<?> client;
        try (Context.CancellableContext call = Context.current().withCancellation()) {
            client = call.call(() -> broker.begin(ROOT, service::addRules, rules(0, 1)));
        }

        assertThat(broker.finish(client)).isEqualTo("TIMED_OUT");
        assertThat(broker.access().ruleCount()).isZero();
    }

    @Test
    void shouldSkipNoRuleWhenOthersAreRemovedBetweenPages() {
        for (int from = 1_000; from < 2_200; from += 400) {
            broker.answer(ROOT, service::addRules, rules(from, from + 400));
        }
        ListRulesResponse first = broker.answer(ROOT, service::listRules, ListRulesRequest.getDefaultInstance());
        broker.answer(ROOT, service::removeRules, rules(1_990, 2_000));

        ListRulesResponse second = broker.answer(
                ROOT,
                service::listRules,
                ListRulesRequest.newBuilder().setPage(first.getNextPage()).build());

        assertThat(first.getRulesList()).isEqualTo(rules(1_000, 2_000).getRulesList());
        assertThat(second.getRulesList()).isEqualTo(rules(2_000, 2_200).getRulesList());
        assertThat(second.getNextPage()).isEmpty();
    }

    @Test
    void shouldListWhatAnotherBrokerChanged() {
        broker.metadata.elsewhere(broker.command(new AccessChange.DeleteUser("bob")));

        assertThat(broker.answer(
                                ROOT,
                                service::listUsers,
                                ListUsersRequest.newBuilder().setPage("alice").build())
                        .getUsersList())
                .map(UserInfo::getName)
                .containsExactly("root");
    }

    @Test
    void shouldNameTheDecidingRule() {
        broker.answer(ROOT, service::addRules, rules(0, 2));
        var question = TestAccessRequest.newBuilder()
                .setOperation(Operation.OPERATION_DESCRIBE)
                .setResourceType(ResourceType.RESOURCE_TYPE_TOPIC)
                .setResourceName("t1");

        assertThat(broker.answer(
                                ROOT,
                                service::testAccess,
                                question.setUser("alice").build())
                        .getRule())
                .isEqualTo(rules(1, 2).getRules(0));
        assertThat(broker.answer(
                                ROOT,
                                service::testAccess,
                                question.setUser("bob").build())
                        .getDecidedBy())
                .isEqualTo(DecidedBy.DECIDED_BY_NO_RULE);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNameEveryKindOfCredential(CredentialKind kind) {
        WhoAmIResponse answer = broker.answer(as("alice", kind), service::whoAmI, WhoAmIRequest.getDefaultInstance());

        assertThat(answer.getCredential().name()).endsWith(kind.name());
        assertThat(answer.getExpiresMillis()).isZero();
    }

    @Test
    void shouldRefuseNamesThatAreReservedOrMislead() {
        assertThat(List.of("", "admin", "*", "User:eve", "eve ", "eve\nroot", "root\u200b", "e".repeat(256)))
                .map(name ->
                        broker.outcome(ROOT, service::createUser, user(name).build()))
                .containsOnly("INVALID_REQUEST");
    }

    @Test
    void shouldAddNoRuleIfOneIsMalformed() {
        var good = rules(1, 2).getRules(0);

        assertThat(List.of(
                        good.toBuilder().clearPermission(),
                        good.toBuilder().clearPatternType(),
                        good.toBuilder().clearResourceName(),
                        good.toBuilder().setOperationValue(99),
                        good.toBuilder().setOperation(Operation.OPERATION_IDEMPOTENT_WRITE),
                        good.toBuilder()
                                .setPatternType(PatternType.PATTERN_TYPE_PREFIXED)
                                .setResourceName("*")))
                .map(bad -> broker.outcome(
                        ROOT,
                        service::addRules,
                        rules(0, 1).toBuilder().addRules(bad).build()))
                .containsOnly("INVALID_REQUEST");
        assertThat(broker.access().ruleCount()).isZero();
    }

    @Test
    void shouldProposeNoRuleIfOneCanMatchNoName() {
        var good = rules(1, 2).getRules(0);
        assertThat(List.of(
                        good.toBuilder().setResourceName("payroll,salaries"),
                        good.toBuilder().setResourceName("pay*"),
                        good.toBuilder().setResourceName(".."),
                        good.toBuilder().setResourceName("t".repeat(250)),
                        good.toBuilder().setResourceName("pay ").setPatternType(PatternType.PATTERN_TYPE_PREFIXED),
                        good.toBuilder()
                                .setResourceName("ä".repeat(125))
                                .setResourceType(ResourceType.RESOURCE_TYPE_GROUP),
                        good.toBuilder().setUser("User:bob"),
                        good.toBuilder().setUser("bob "),
                        good.toBuilder().setUser("admin")))
                .map(bad -> broker.outcome(
                        ROOT,
                        service::addRules,
                        rules(0, 1).toBuilder().addRules(bad).build()))
                .containsOnly("INVALID_REQUEST");
        assertThat(broker.metadata.proposed).isEmpty();
    }

    @Test
    void shouldApplyListAndRemoveAnUnmatchableRuleThatAnEarlierReleaseProposed() {
        var stored = ChangeRulesRequest.newBuilder()
                .addRules(rules(0, 1).getRules(0).toBuilder().setResourceName("payroll,salaries"))
                .build();
        broker.metadata.elsewhere(broker.command(new AccessChange.AddRules(AccessReader.rules(stored))));

        assertThat(broker.answer(ROOT, service::listRules, ListRulesRequest.getDefaultInstance())
                        .getRulesList())
                .isEqualTo(stored.getRulesList());
        assertThat(broker.answer(ROOT, service::removeRules, stored).getChangedList())
                .isEqualTo(stored.getRulesList());
        assertThat(broker.access().ruleCount()).isZero();
    }

    @Test
    void shouldNotRepeatATokenThatWasGivenAsItsId() {
        String secret = "5".repeat(64);
        ScriptedClient<?> client = broker.begin(
                ROOT,
                service::revokeToken,
                RevokeTokenRequest.newBuilder()
                        .setTokenId("twt_0123456789abcdef_" + secret)
                        .build());

        assertThat(broker.finish(client)).isEqualTo("INVALID_REQUEST");
        assertThat(client.failure + " " + broker.audit).doesNotContain(secret);
    }
}

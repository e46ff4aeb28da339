package io.thalweg.broker.rpc.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.thalweg.broker.rpc.AttemptHeader;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.CallResult;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LateAccessChangeTest {

    private final AccessBroker broker = new AccessBroker();

    @Test
    void shouldNotRecreateADeletedUserAfterARetryThatChangedNothing() throws Exception {
        assertThat(createAlice(2)).isEqualTo("OK");
        broker.answer(AccessBroker.ROOT, broker.service::deleteUser, AccessBroker.delete("alice"));

        assertThat(createAlice(1)).endsWith("TIMED_OUT");
        assertThat(broker.access().user("alice")).isNull();
    }

    @Test
    void shouldNameTheAddedAclsAgainWithoutRestoringThem() throws Exception {
        broker.answer(AccessBroker.ROOT, broker.service::addRules, AccessBroker.rules(1, 2));
        var rules = AccessBroker.rules(0, 3);
        var first = attempt(1).call(() -> broker.answer(AccessBroker.ROOT, broker.service::addRules, rules));
        broker.answer(AccessBroker.ROOT, broker.service::removeRules, rules);

        var retry = attempt(2).call(() -> broker.answer(AccessBroker.ROOT, broker.service::addRules, rules));

        assertThat(retry).isEqualTo(first);
        assertThat(retry.getChangedList()).containsExactly(rules.getRules(0), rules.getRules(2));
        assertThat(broker.access().ruleCount()).isZero();
    }

    @Test
    void shouldKeepUsersWithTheSameIdApartAndStoreNoSecret() throws Exception {
        var request = AccessBroker.token("alice", 1);
        attempt(9).call(() -> broker.answer(AccessBroker.ALICE, broker.service::createToken, request));
        broker.answer(AccessBroker.ROOT, broker.service::revokeToken, AccessBroker.revoke(1));
        attempt(10).call(() -> broker.answer(AccessBroker.ALICE, broker.service::createToken, request));
        assertThat(broker.access().tokens()).isEmpty();

        attempt(2).call(() -> broker.answer(AccessBroker.ROOT, broker.service::createToken, request));

        assertThat(broker.access().tokens()).hasSize(1);
        assertThat(broker.metadata.image().callResults().all())
                .map(CallResult::response)
                .containsOnly(CallResponse.EMPTY);
    }

    @Test
    void shouldNotRestoreAnAclThatTheFirstAttemptFoundPresent() throws Exception {
        var rules = AccessBroker.rules(0, 1);
        broker.answer(AccessBroker.ROOT, broker.service::addRules, rules);
        var first = attempt(1).call(() -> broker.answer(AccessBroker.ROOT, broker.service::addRules, rules));
        broker.answer(AccessBroker.ROOT, broker.service::removeRules, rules);

        var retry = attempt(2).call(() -> broker.answer(AccessBroker.ROOT, broker.service::addRules, rules));

        assertThat(retry).isEqualTo(first);
        assertThat(broker.access().ruleCount()).isZero();
    }

    private static Context attempt(int number) {
        return Context.current().withValue(AttemptHeader.ATTEMPT, new CallAttempt(new UUID(0, 1), number));
    }

    private String createAlice(int attempt) throws Exception {
        return attempt(attempt)
                .call(() -> broker.outcome(
                        AccessBroker.ROOT,
                        broker.service::createUser,
                        AccessBroker.user("alice").build()));
    }
}

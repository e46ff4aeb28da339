package io.thalweg.broker.rpc.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.thalweg.broker.rpc.AttemptHeader;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.FeatureLevel;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LateAccessChangeTest {

    private final AccessBroker broker = new AccessBroker(FeatureLevel.CALL_ATTEMPTS);

    @Test
    void shouldNotRecreateADeletedUserAfterARetryThatChangedNothing() throws Exception {
        assertThat(createAlice(2)).isEqualTo("OK");
        broker.answer(AccessBroker.ROOT, broker.service::deleteUser, AccessBroker.delete("alice"));

        assertThat(createAlice(1)).endsWith("TIMED_OUT");
        assertThat(broker.access().user("alice")).isNull();
    }

    private String createAlice(int attempt) throws Exception {
        return Context.current()
                .withValue(AttemptHeader.ATTEMPT, new CallAttempt(new UUID(0, 1), attempt))
                .call(() -> broker.outcome(
                        AccessBroker.ROOT,
                        broker.service::createUser,
                        AccessBroker.user("alice").build()));
    }
}

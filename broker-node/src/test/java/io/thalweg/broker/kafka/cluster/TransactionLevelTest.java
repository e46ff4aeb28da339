package io.thalweg.broker.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.metadata.image.ClusterImage;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.errors.ClusterAuthorizationException;
import thalweg.shaded.kafka.common.errors.UnsupportedVersionException;
import thalweg.shaded.kafka.common.message.ApiVersionsResponseData;

/** What Kafka's clients see of transactions while older brokers may be in the cluster. */
final class TransactionLevelTest {
    private final ClusterImage notFinalized = ClusterImage.empty(new UUID(1, 1));
    private final Caller caller = new ScriptedAccess().caller("alice");

    @Test
    void shouldAdvertiseNoTransactionVersion() {
        assertThat(ClusterApis.withFeatures(new ApiVersionsResponseData(), 4, notFinalized))
                .isEqualTo(new ApiVersionsResponseData());
    }

    @Test
    void shouldTellAProducerTheRemedyAtItsFirstRequest() {
        assertThatThrownBy(() -> KafkaTransactions.findable("billing", caller, notFinalized))
                .isInstanceOf(ClusterAuthorizationException.class)
                .hasMessageContaining("thalweg cluster features --finalise 3");
    }

    @Test
    void shouldRefuseTheOtherRequests() {
        assertThatThrownBy(() -> KafkaTransactions.writable("billing", caller, notFinalized))
                .isInstanceOf(UnsupportedVersionException.class);
    }
}

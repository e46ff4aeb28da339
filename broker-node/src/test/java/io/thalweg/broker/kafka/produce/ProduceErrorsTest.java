package io.thalweg.broker.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.TransactionFailures;
import io.thalweg.broker.transaction.TransactionError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import thalweg.shaded.kafka.common.protocol.Errors;

final class ProduceErrorsTest {
    /** librdkafka fails the transaction after any other error than NOT_ENOUGH_REPLICAS. */
    @ParameterizedTest
    @CsvSource({
        "COORDINATOR_UNAVAILABLE, NOT_ENOUGH_REPLICAS",
        "CONCURRENT, NOT_ENOUGH_REPLICAS",
        "FENCED, INVALID_PRODUCER_EPOCH",
        "ABORTED, INVALID_PRODUCER_EPOCH",
        "INVALID_STATE, INVALID_TXN_STATE",
        "WRONG_USER, TRANSACTIONAL_ID_AUTHORIZATION_FAILED"
    })
    void shouldLetClientsRetryOnlyWhatMayPass(TransactionError cause, Errors error) {
        assertThat(ProduceErrors.of(TransactionFailures.of(cause, "why"))).isEqualTo(error);
    }
}

package io.thalweg.broker.kafka.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.transaction.TransactionError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

final class TransactionCallsTest {
    @ParameterizedTest
    @CsvSource({
        "FENCED, INIT_PRODUCER_ID, 3, INVALID_PRODUCER_EPOCH",
        "FENCED, INIT_PRODUCER_ID, 4, PRODUCER_FENCED",
        "FENCED, ADD_PARTITIONS_TO_TXN, 1, INVALID_PRODUCER_EPOCH",
        "FENCED, ADD_OFFSETS_TO_TXN, 2, PRODUCER_FENCED",
        "FENCED, TXN_OFFSET_COMMIT, 5, INVALID_PRODUCER_EPOCH",
        "ABORTED, END_TXN, 1, INVALID_PRODUCER_EPOCH",
        "ABORTED, END_TXN, 5, PRODUCER_FENCED",
        "CONCURRENT, ADD_PARTITIONS_TO_TXN, 0, CONCURRENT_TRANSACTIONS",
        "CONCURRENT, TXN_OFFSET_COMMIT, 2, COORDINATOR_NOT_AVAILABLE",
        "UNKNOWN_PRODUCER, END_TXN, 5, INVALID_PRODUCER_ID_MAPPING",
        "UNKNOWN_PRODUCER, DESCRIBE_TRANSACTIONS, 0, TRANSACTIONAL_ID_NOT_FOUND"
    })
    void shouldUseAnErrorThatClientsOfTheVersionHandle(TransactionError cause, ApiKeys api, int version, Errors error) {
        assertThat(TransactionCalls.error(cause, api, version)).isEqualTo(error);
    }
}

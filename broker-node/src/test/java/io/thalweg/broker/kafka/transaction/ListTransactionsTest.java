package io.thalweg.broker.kafka.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionState;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import java.util.List;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.message.ListTransactionsRequestData;

final class ListTransactionsTest {
    private static final long NOW = 10_000;
    private static final List<TransactionDescription> ALL = List.of(
            id("old", 1, TransactionState.OPEN, NOW - 5_000),
            id("young", 2, TransactionState.OPEN, NOW - 10),
            id("idle", 3, TransactionState.COMMITTED, 0));

    @Test
    void shouldApplyAllFiltersTogether() {
        assertThat(listed(new ListTransactionsRequestData())).containsExactly("old", "young", "idle");
        assertThat(listed(new ListTransactionsRequestData()
                        .setStateFilters(List.of("Ongoing"))
                        .setProducerIdFilters(List.of(2L, 3L))))
                .containsExactly("young");
    }

    @Test
    void shouldSelectOnlyOpenTransactionsByDuration() {
        assertThat(listed(new ListTransactionsRequestData().setDurationFilter(1_000)))
                .containsExactly("old");
    }

    @Test
    void shouldSelectNothingByAnUnknownState() {
        assertThat(listed(new ListTransactionsRequestData().setStateFilters(List.of("Open"))))
                .isEmpty();
    }

    private static List<String> listed(ListTransactionsRequestData request) {
        return ALL.stream()
                .filter(ListTransactions.filter(request, NOW))
                .map(found -> found.id().value())
                .toList();
    }

    private static TransactionDescription id(String name, long producerId, TransactionState state, long startMillis) {
        return new TransactionDescription(
                new TransactionalId(name),
                state,
                new TransactionRef(producerId, 0),
                60_000,
                startMillis,
                "alice",
                List.of());
    }
}

package io.thalweg.broker.rpc.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionState;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.proto.v1.ListTransactionsResponse;
import io.thalweg.proto.v1.TransactionSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TransactionListingTest {
    @Test
    void shouldMergeShardsInOrderAndCutThePage() {
        int size = TransactionListing.PAGE_SIZE;

        ListTransactionsResponse page = TransactionListing.page(Map.of(0, shard(0, size), 1, shard(1, size)), 2);

        assertThat(page.getMore()).isTrue();
        assertThat(page.getTransactionsList())
                .extracting(TransactionSummary::getTransactionalId)
                .isEqualTo(IntStream.range(0, size)
                        .mapToObj(TransactionListingTest::id)
                        .toList());
    }

    @Test
    void shouldNameOnlyTheShardsThatResponded() {
        ListTransactionsResponse page = TransactionListing.page(
                Map.of(0, CompletableFuture.completedFuture(Optional.empty()), 1, shard(1, 1)), 2);

        assertThat(page.getShardsList()).containsExactly(1);
        assertThat(page.getShardCount()).isEqualTo(2);
        assertThat(page.getMore()).isFalse();
    }

    /** Every second id, from the first on. */
    private static CompletableFuture<Optional<List<TransactionDescription>>> shard(int first, int count) {
        return CompletableFuture.completedFuture(Optional.of(IntStream.range(0, count)
                .mapToObj(index -> new TransactionDescription(
                        new TransactionalId(id(first + 2 * index)),
                        TransactionState.EMPTY,
                        new TransactionRef(index, 0, 1),
                        1,
                        0,
                        "",
                        List.of()))
                .toList()));
    }

    private static String id(int number) {
        return "id-" + (10_000 + number);
    }
}

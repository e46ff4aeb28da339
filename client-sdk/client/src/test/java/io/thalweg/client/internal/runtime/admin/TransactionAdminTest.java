package io.thalweg.client.internal.runtime.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.admin.transaction.TransactionState;
import io.thalweg.client.api.admin.transaction.TransactionSummary;
import io.thalweg.client.internal.runtime.port.TransactionAdminCalls.Page;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TransactionAdminTest {
    @Test
    void shouldFollowPagesAndSortTheIdsOfAllBrokers() {
        Map<String, Page> byAfter = Map.of("", page(true, List.of(0), "a", "c"), "c", page(false, List.of(0), "d"));

        List<Page> first = TransactionAdmin.pages(
                        after -> CompletableFuture.completedFuture(byAfter.get(after)), "", new ArrayList<>())
                .join();

        assertThat(TransactionAdmin.merged(List.of(first, List.of(page(false, List.of(1), "b")))))
                .extracting(TransactionSummary::transactionalId)
                .containsExactly("a", "b", "c", "d");
    }

    @Test
    void shouldFailIfACoordinatorMovedBetweenPages() {
        List<Page> pages = List.of(page(true, List.of(0, 1), "a"), page(false, List.of(0), "b"));

        assertThatThrownBy(() -> TransactionAdmin.merged(List.of(pages))).hasMessageContaining("only 1 of 2");
    }

    private static Page page(boolean more, List<Integer> shards, String... ids) {
        List<TransactionSummary> listed = Stream.of(ids)
                .map(id ->
                        new TransactionSummary(id, TransactionState.EMPTY, 1, 0, 1, Duration.ZERO, null, "", null, 0))
                .toList();
        return new Page(listed, more, shards, 2);
    }
}

package io.thalweg.broker.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TierWindowTest {
    private final TierWindow<String> window = new TierWindow<>();

    @Test
    void shouldGiveEveryPartitionATurnBeforeAnyGetsItsSecond() {
        assertThat(admitted("a", "b", "c", "d")).containsExactly("a", "b");

        window.remove("a");

        assertThat(admitted("a", "b")).containsExactly("b");
        assertThat(window.advance(0)).containsExactly("c");
        assertThat(window.advance(4)).containsExactly("d", "a");
    }

    @Test
    void shouldNotWaitBehindLoadsThatFailOrHang() {
        assertThat(admitted("a", "b", "c", "d")).hasSize(2);
        window.onRefused("a", new Refusal.Loading(new CompletableFuture<>(), false));
        assertThat(window.advance(2)).isEmpty();

        window.onRefused("a", new Refusal.Loading(new CompletableFuture<>(), true));
        window.onRefused("b", new Refusal.TierUnavailable("missing"));

        assertThat(window.advance(2)).containsExactly("c", "d");
        assertThat(admitted("a", "b")).hasSize(2);
    }

    @Test
    void shouldLendThePlacesOfPartitionsThatAreNotRequested() {
        assertThat(admitted("a", "b", "c", "d", "e", "f")).hasSize(2);

        window.restrictTo(Set.of("d", "e", "f"));
        assertThat(window.advance(2)).containsExactly("d", "e");

        window.restrictTo(Set.of("a", "b", "f"));
        assertThat(window.advance(2)).isEmpty();
        assertThat(admitted("a", "b", "f")).containsExactly("a", "b");
    }

    private List<String> admitted(String... partitions) {
        return Stream.of(partitions).filter(window::admits).toList();
    }
}

package io.thalweg.broker.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ItemsTest {

    private final List<CompletableFuture<String>> begun = new ArrayList<>();
    private long nanos;
    private final Items<Integer, String, String> items = new Items<>(
            this::begin,
            (item, value, problem) ->
                    item + " " + (value == null ? ItemError.ofTopic(problem).error() : value),
            Runnable::run,
            () -> nanos);

    private CompletableFuture<String> begin(int item) throws RejectedException {
        if (item < 0) {
            throw new RejectedException(Failure.invalid("negative"));
        }
        begun.add(new CompletableFuture<>());
        return begun.get(begun.size() - 1);
    }

    private static List<Integer> upTo(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    @Test
    void shouldAnswerEachItemOnceAndInOrder() {
        CompletableFuture<List<String>> answers = items.run(List.of(1, 2, -1, 2, 3), item -> item);

        begun.get(1).complete("second");
        begun.get(0).complete("first");

        assertThat(answers)
                .isCompletedWithValue(List.of("1 first", "2 INVALID_REQUEST", "-1 INVALID_REQUEST", "3 second"));
    }

    @Test
    void shouldBeginAnotherItemOnlyWhenOneHasEnded() {
        items.run(upTo(100), item -> item);
        assertThat(begun).hasSize(Items.AT_ONCE);

        begun.get(3).completeExceptionally(new IllegalStateException());

        assertThat(begun).hasSize(Items.AT_ONCE + 1);
    }

    @Test
    void shouldBeginNothingAfterTheClientHasGivenUp() {
        CompletableFuture<List<String>> answers = items.run(upTo(Items.AT_ONCE + 1), item -> item);

        nanos += Items.PATIENCE.toNanos() + 1;
        List.copyOf(begun).forEach(item -> item.complete("late"));

        assertThat(begun).hasSize(Items.AT_ONCE);
        assertThat(answers.join()).startsWith("0 late").endsWith(Items.AT_ONCE + " REQUEST_TIMED_OUT");
    }
}

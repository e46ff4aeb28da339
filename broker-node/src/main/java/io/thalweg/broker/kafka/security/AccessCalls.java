package io.thalweg.broker.kafka.security;

import io.grpc.MethodDescriptor;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.kafka.NativeCalls;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.requests.ApiError;

/** What the handlers share in calling the access service. Nothing blocks. */
final class AccessCalls {

    /** Users, quotas or filters in one request. */
    static final int MOST_ENTRIES = 1_000;

    private AccessCalls() {}

    static void requireFew(int entries, int most) throws RejectedException {
        if (entries > most) {
            throw new RejectedException(Failure.invalid(
                    "A request can have at most " + most + " entries; split it into several requests."));
        }
    }

    /** A list that comes in pages. */
    record Pages<Q, A>(MethodDescriptor<Q, A> method, Function<String, Q> request, Function<A, String> nextPage) {

        CompletableFuture<List<A>> all(NativeCalls calls, KafkaCall call) {
            return from("", new ArrayList<>(), calls, call);
        }

        private CompletableFuture<List<A>> from(String page, List<A> pages, NativeCalls calls, KafkaCall call) {
            return calls.call(call, method, request.apply(page)).thenCompose(answer -> {
                pages.add(answer);
                String next = nextPage.apply(answer);
                return next.isEmpty() ? CompletableFuture.completedFuture(pages) : from(next, pages, calls, call);
            });
        }
    }

    /** Takes each step when the one before has ended, since the service lets only few changes wait. */
    static <T, R> CompletableFuture<List<R>> oneByOne(Collection<T> entries, Function<T, CompletableFuture<R>> step) {
        CompletableFuture<List<R>> done = CompletableFuture.completedFuture(new ArrayList<>());
        for (T entry : entries) {
            done = done.thenCompose(results -> step.apply(entry).thenApply(result -> {
                results.add(result);
                return results;
            }));
        }
        return done;
    }

    /** The outcome of one entry. */
    static ApiError error(@Nullable Throwable problem) {
        return problem == null ? ApiError.NONE : new ApiError(KafkaErrors.of(problem), KafkaErrors.message(problem));
    }
}

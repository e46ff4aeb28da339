package io.thalweg.broker.runtime.access;

import java.util.function.Consumer;
import java.util.function.Function;

/** The answer to a question about a partition: what was {@link Found}, or why it was {@link Refused}. */
public sealed interface Outcome<T> {
    /** Hands the answer to one of the two. */
    void dispatch(Consumer<? super T> onFound, Consumer<Refusal> onRefused);

    /** The value, or an exception made of the refusal. */
    <X extends Exception> T orElseThrow(Function<Refusal, X> exception) throws X;

    /** Converts the value, and keeps a refusal. */
    default <R> Outcome<R> map(Function<T, R> convert) {
        return this instanceof Found<T> found
                ? new Found<>(convert.apply(found.value()))
                : new Refused<>(((Refused<T>) this).refusal());
    }

    /** The question has an answer. */
    record Found<T>(T value) implements Outcome<T> {
        @Override
        public void dispatch(Consumer<? super T> onFound, Consumer<Refusal> onRefused) {
            onFound.accept(value);
        }

        @Override
        public <X extends Exception> T orElseThrow(Function<Refusal, X> exception) {
            return value;
        }
    }

    /** It has none, here or now. */
    record Refused<T>(Refusal refusal) implements Outcome<T> {
        @Override
        public void dispatch(Consumer<? super T> onFound, Consumer<Refusal> onRefused) {
            onRefused.accept(refusal);
        }

        @Override
        public <X extends Exception> T orElseThrow(Function<Refusal, X> exception) throws X {
            throw exception.apply(refusal);
        }
    }
}

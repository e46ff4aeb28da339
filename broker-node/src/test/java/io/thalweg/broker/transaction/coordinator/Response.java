package io.thalweg.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.transaction.TransactionError;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Records the one outcome of a request. */
public final class Response<T> implements Reply<T> {
    private @Nullable T result;
    private @Nullable TransactionError error;
    private String message = "";

    @Override
    public void done(T value) {
        assertThat(isPending()).isTrue();
        result = value;
    }

    @Override
    public void refused(TransactionError cause, String text) {
        assertThat(isPending()).isTrue();
        error = cause;
        message = text;
    }

    public boolean isPending() {
        return result == null && error == null;
    }

    public T result() {
        return Objects.requireNonNull(result, () -> "no result, but " + error + " " + message);
    }

    public @Nullable TransactionError error() {
        return error;
    }

    public String message() {
        return message;
    }
}

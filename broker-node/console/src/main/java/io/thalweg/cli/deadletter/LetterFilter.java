package io.thalweg.cli.deadletter;

import io.thalweg.client.api.listener.DeadLetter;
import org.jspecify.annotations.Nullable;

/**
 * Narrows the dead letters by their failure.
 *
 * @param group the group that failed; null for any
 * @param error a substring of the exception or its root cause
 */
public record LetterFilter(@Nullable String group, String error) {
    public boolean accepts(DeadLetter letter) {
        return (group == null || group.equals(letter.group()))
                && ((letter.exception() + ": " + letter.message()).contains(error)
                        || letter.cause().contains(error));
    }
}

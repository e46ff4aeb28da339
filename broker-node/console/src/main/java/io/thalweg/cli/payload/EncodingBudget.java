package io.thalweg.cli.payload;

import io.thalweg.broker.schema.format.SchemaException;

/**
 * Limits the time and memory of one encoding, which the size of the input does not: patterns backtrack, references
 * multiply, and defaults expand. A step is about one field or keyword. Not thread-safe.
 */
public final class EncodingBudget {
    private long remainingSteps;

    public EncodingBudget(long steps) {
        remainingSteps = steps;
    }

    static EncodingBudget unlimited() {
        return new EncodingBudget(Long.MAX_VALUE);
    }

    void spend(long steps) {
        remainingSteps -= steps;
        if (remainingSteps < 0) {
            throw new SchemaException(
                    SchemaException.Kind.TOO_SLOW, "it takes too much work here; `thalweg produce` has no such limit");
        }
    }
}

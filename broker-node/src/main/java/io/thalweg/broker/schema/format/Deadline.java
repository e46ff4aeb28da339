package io.thalweg.broker.schema.format;

/** The time limit of a task. Every loop or recursion whose cost can exceed the size of its input must check it. */
@FunctionalInterface
public interface Deadline {

    /** Throws a {@link SchemaException} if the time is up. */
    void check();
}

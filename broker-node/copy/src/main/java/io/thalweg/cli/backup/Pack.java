package io.thalweg.cli.backup;

/**
 * An immutable object with {@link Piece}s of any logs.
 *
 * @param name begins with the sequence of the first cut that may reference the pack
 */
public record Pack(String name, int bytes, long writtenMillis) {}

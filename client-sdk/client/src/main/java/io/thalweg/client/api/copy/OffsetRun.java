package io.thalweg.client.api.copy;

/**
 * Consecutive offsets of a log, and where they are in its copy.
 *
 * @param start the first offset in the source
 * @param end the offset after the last one in the source
 * @param shift by how much the offsets are higher in the copy
 */
public record OffsetRun(long start, long end, long shift) {}

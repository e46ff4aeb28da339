package io.thalweg.broker.share;

import java.util.List;

/**
 * The results of {@link SharePartition#acknowledge}.
 *
 * @param results one for each acknowledgement, in order
 * @param ticket the write that must be stored before the worker receives the results; 0 if there are none
 */
public record AckResults(List<AckResult> results, long ticket) {}

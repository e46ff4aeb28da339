package io.thalweg.broker.runtime.access;

import io.thalweg.broker.log.BatchFiles;

/**
 * Committed batches of a partition that were left in their files.
 *
 * @param batches to be closed by the receiver
 * @param positions the rest of what a read returns, without batches
 */
public record CommittedFiles(BatchFiles batches, CommittedBatches positions) {}

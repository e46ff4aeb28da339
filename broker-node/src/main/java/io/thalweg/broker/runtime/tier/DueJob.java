package io.thalweg.broker.runtime.tier;

/**
 * A job that waits for capacity.
 *
 * @param failures how often such jobs of its partition have failed in a row
 * @param bytes the backlog that the job reduces; {@link Long#MAX_VALUE} if it uploads nothing
 */
record DueJob(int failures, long bytes, Runnable start) {}

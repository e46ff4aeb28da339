package io.thalweg.client.api.listener;

import io.thalweg.client.api.TopicPartition;
import java.time.Duration;

/**
 * A call of a handler that has run for at least 30 s.
 *
 * @param thread the name of the worker thread
 * @param partition the partition of the record
 * @param offset the offset of the record, or of the first record of the batch
 * @param elapsed the duration of the call so far
 */
public record StalledHandler(String thread, TopicPartition partition, long offset, Duration elapsed) {}

/** Runs share groups on the leaders of the partitions that they read; see docs/design/coordinator.md#queues. */
@NullMarked
package io.thalweg.broker.runtime.share;

import org.jspecify.annotations.NullMarked;

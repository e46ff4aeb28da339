/** Moves the older records of led partitions to the bucket. Start at {@link TierPass}. */
@NullMarked
package io.thalweg.broker.runtime.tier;

import org.jspecify.annotations.NullMarked;

/**
 * The part of a log that is in object storage: the format of segments, how to find an offset or a time in them, and
 * which objects may be deleted. Pure, except that calls to the port {@link io.thalweg.broker.tier.TierStore} block.
 * The specification is docs/design/storage.md#tiered-storage.
 */
@NullMarked
package io.thalweg.broker.tier;

import org.jspecify.annotations.NullMarked;

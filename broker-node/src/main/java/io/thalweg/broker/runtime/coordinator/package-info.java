/**
 * Runs the coordinator partitions of a broker: their table, log and snapshots, and the rule for when a response may be
 * sent. Features are plugged in as shards; this package imports none of them.
 */
@NullMarked
package io.thalweg.broker.runtime.coordinator;

import org.jspecify.annotations.NullMarked;

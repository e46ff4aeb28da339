/** A deterministic simulation of groups, transactions and queues on one coordinator partition. */
@NullMarked
package io.thalweg.broker.simulation.combined;

import org.jspecify.annotations.NullMarked;

/**
 * A deterministic simulation of transactions. The coordinator, pending offsets, groups, gate, tracker, filter and
 * producer table are production code. Replication, the runtime that connects these parts, and the clients are models.
 * Start at {@code TransactionSimulation}.
 */
@NullMarked
package io.thalweg.broker.simulation.transaction;

import org.jspecify.annotations.NullMarked;

/**
 * A deterministic simulation of transactions. The coordinators with their runtime, the gate, the tracker, the filter
 * and the producer table are production code. Replication, the partition loop and the clients are models.
 * Start at {@code TransactionSimulation}.
 */
@NullMarked
package io.thalweg.broker.simulation.transaction;

import org.jspecify.annotations.NullMarked;

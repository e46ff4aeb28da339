/**
 * Runs the production coordinators on virtual time, for the simulations of transactions, queues and both together.
 * Only the replicated log, the disk, the metadata feed and the clock are models. Start at {@code SimCluster}.
 */
@NullMarked
package io.thalweg.broker.simulation.coordinator;

import org.jspecify.annotations.NullMarked;

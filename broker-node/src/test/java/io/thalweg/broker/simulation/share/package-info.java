/**
 * A deterministic simulation of a share group. The partition leaders and the coordinator are production code,
 * with their runtimes. The logs, the network and the workers are models. Start at
 * {@code ShareSimulation}.
 */
@NullMarked
package io.thalweg.broker.simulation.share;

import org.jspecify.annotations.NullMarked;
